import type { Buffer } from "node:buffer";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import type { Address } from "../../base/config/mod.ts";
import { freeDatagram, growReceiveBuffer, readInTurns, readUdpDrops } from "../../base/udp/mod.ts";
import { sleep, yieldToIo } from "../../base/wait.ts";
import type { SourceContext } from "../../steps/step.ts";
import { type Frame, toFrame, withoutLength } from "./frames.ts";
import type { Inbox } from "./inbox.ts";
import { SOCKET_LIMITS } from "./limits.ts";
import type { Options } from "./options.ts";

const REPORT_MS = 1_000;
const DATAGRAMS_PER_TURN = 512;
/** These turns empty a full buffer of the smallest datagrams. */
const DRAIN_TURNS = 80;

export class UdpReceiver {
  /** The datagrams that the inbox and the kernel have dropped, in all runs of the source. */
  readonly #dropped: { byInbox: number; byKernel: number };
  #receivedCount = 0;

  constructor(
    private readonly options: Options,
    private readonly context: SourceContext,
    private readonly inbox: Inbox,
  ) {
    this.#dropped = context.keep("dropped", () => ({ byInbox: 0, byKernel: 0 }));
  }

  /** Returns when `signal` is aborted. */
  async run({ host, port }: Address, signal: AbortSignal): Promise<void> {
    const { timers } = this.context;
    const socket = createSocket(host.includes(":") ? "udp6" : "udp4");
    try {
      socket.on("message", (datagram, sender) => {
        this.#receive(datagram, sender?.address ?? "");
        freeDatagram(datagram);
      });
      readInTurns(socket, timers, DATAGRAMS_PER_TURN);
      const others = readUdpDrops(port);
      await once(socket.bind(port, host), "listening");
      const bufferBytes = growReceiveBuffer(socket, SOCKET_LIMITS.udpBufferBytes);
      const inode = readUdpDrops(port).keys().find((it) => !others.has(it)) ?? "";
      const earlierCount = this.#dropped.byKernel;
      let failure: Error | undefined;
      socket.on("error", (error) => failure = error);
      while (!signal.aborted) {
        await sleep(timers, REPORT_MS, signal).catch(() => {});
        if (signal.aborted) await this.#drain();
        const count = readUdpDrops(port).get(inode);
        if (count !== undefined) this.#dropped.byKernel = earlierCount + count;
        this.#reportDrops(bufferBytes);
        if (failure !== undefined) throw failure;
      }
    } finally {
      await new Promise<void>((resolve) => socket.close(resolve));
    }
  }

  /** Reads what the kernel has buffered. */
  async #drain(): Promise<void> {
    let count = -1;
    for (let turn = 0; turn < DRAIN_TURNS && count < this.#receivedCount; turn++) {
      count = this.#receivedCount;
      // The socket can be paused for one turn.
      await yieldToIo(this.context.timers);
      await yieldToIo(this.context.timers);
    }
  }

  #receive(datagram: Buffer, peer: string): void {
    this.#receivedCount++;
    if (this.inbox.isFull) return void this.#dropped.byInbox++;
    const metadata = new Map([["peer", peer]]);
    for (const frame of this.#split(datagram)) {
      if (frame.bytes.length > 0) this.inbox.add(frame, metadata);
    }
  }

  *#split(datagram: Buffer): Generator<Frame> {
    const { format, maxLineBytes } = this.options;
    if (format === "syslog") return yield toFrame(withoutLength(datagram), maxLineBytes);
    for (let start = 0; start < datagram.length;) {
      const at = datagram.indexOf("\n", start);
      const end = at < 0 ? datagram.length : at + 1;
      yield toFrame(datagram.subarray(start, end), maxLineBytes);
      start = end;
    }
  }

  #reportDrops(bufferBytes: number | undefined): void {
    const { byInbox, byKernel } = this.#dropped;
    const report = (key: string, count: number, cause: string): void => {
      const text = `${count} datagrams were dropped, since ${cause}`;
      this.context.status.report({ kind: "skipped", code: "records_dropped", key, count, text });
    };
    report("inbox", byInbox, "the pipeline was full or too slow; send by TCP");
    report("kernel", byKernel, `the kernel's buffer was full; ${findRemedy(bufferBytes)}`);
  }
}

function findRemedy(bufferBytes: number | undefined): string {
  const { udpBufferBytes } = SOCKET_LIMITS;
  if ((bufferBytes ?? 0) >= udpBufferBytes) return "send to more nodes, or by TCP";
  const setting = bufferBytes === undefined ? "net.core.rmem_default" : "net.core.rmem_max";
  return `raise ${setting} to ${udpBufferBytes} and restart the node, or send by TCP`;
}
