import type { Address } from "../../base/config/mod.ts";
import { type Cancel, messageOf, type ProblemCode, STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { descriptorLimit } from "../../base/descriptors/mod.ts";
import { toJoining } from "../../formats/lines/multiline.ts";
import { parseSyslog } from "../../formats/syslog/syslog.ts";
import { Slices } from "../../steps/in_slices.ts";
import type { SourceContext } from "../../steps/step.ts";
import { toClientTls } from "../../steps/tls_option.ts";
import { type Frame, Framer } from "./frames.ts";
import type { Inbox } from "./inbox.ts";
import { JoinedFrames } from "./joined_frames.ts";
import { SOCKET_LIMITS } from "./limits.ts";
import { type Connection, type Handlers, listen } from "./listeners.ts";
import type { Options } from "./options.ts";

/** A stop counts checks, not time: a starved process would take a busy connection for a quiet one. */
const CHECK_MS = 50;
const QUIET_CHECKS = 5;

type Reading = {
  /** The checks of a stop since the last chunk; undefined while a chunk is being added. */
  quietCount: number | undefined;
  /** What a stop has done with the connection. */
  stop?: "asked" | "closed" | "cut";
};

/** Counts the connections of all sources, which share the descriptors of the process. */
let totalCount = 0;

export class TcpReceiver {
  /** The open connections, each with the end of its reading. */
  readonly #connections = new Map<Connection, Promise<void>>();
  readonly #readings = new Map<Connection, Reading>();
  readonly #problemCounts = new Map<string, number>();
  readonly #slices: Slices;

  constructor(
    private readonly options: Options,
    private readonly context: SourceContext,
    private readonly inbox: Inbox,
  ) {
    this.#slices = new Slices(context);
  }

  /** Returns when `signal` is aborted and all connections are closed. */
  async run(address: Address, signal: AbortSignal): Promise<void> {
    const { tls } = this.options;
    const { cert = "", key = "" } = tls ? toClientTls(tls, "tls") : {};
    const handlers: Handlers = {
      admit: (connection) => this.#admit(connection),
      fail: (error) => this.#warn("input_refused", "could not be accepted", messageOf(error)),
    };
    await listen(address, tls && { cert, key }, handlers, signal);
    await this.#drain();
    await Promise.all(this.#connections.values());
  }

  /** Reads each connection until it is quiet, its sender closes it, or the time is over. */
  async #drain(): Promise<void> {
    const { timers } = this.context;
    for (let count = 1; this.#readings.size > 0; count++) {
      await sleep(timers, CHECK_MS);
      const isLate = count * CHECK_MS >= SOCKET_LIMITS.drainMs;
      for (const [connection, reading] of this.#readings) {
        const isQuiet = reading.quietCount !== undefined && ++reading.quietCount >= QUIET_CHECKS;
        if (isQuiet || isLate) {
          reading.stop = isQuiet ? "closed" : "cut";
          this.#readings.delete(connection);
          connection.close();
        } else if (count === QUIET_CHECKS) {
          reading.stop = "asked";
          connection.end();
        }
      }
    }
  }

  #admit(connection: Connection): void {
    const { maxConnections } = this.options;
    if (this.#connections.size >= maxConnections) {
      this.#warn(
        "input_refused",
        "were refused",
        `${maxConnections} are open; raise maxConnections`,
      );
      return connection.close();
    }
    if (totalCount >= descriptorLimit() * SOCKET_LIMITS.descriptorShare) {
      this.#warn(
        "input_refused",
        "were refused",
        `${totalCount} are open; raise the node's limit of open files`,
      );
      return connection.close();
    }
    totalCount++;
    const reading = this.#read(connection).finally(() => {
      totalCount--;
      this.#connections.delete(connection);
      this.#readings.delete(connection);
      connection.close();
    });
    this.#connections.set(connection, reading);
  }

  async #read(connection: Connection): Promise<void> {
    const { options: { maxLineBytes, format }, context: { clock, timers }, inbox } = this;
    const metadata = new Map([["peer", connection.peer]]);
    const framer = new Framer(maxLineBytes, format);
    const joined = this.#createJoining(connection.peer);
    const addAll = async (frames: Iterable<Frame>): Promise<void> => {
      for (const frame of joined?.add(frames) ?? frames) {
        while (inbox.isFull) await inbox.freed;
        if (frame.bytes.length > 0) inbox.add(frame, metadata);
      }
      // `endRecord` runs in a timer, which cannot wait for room.
      while (joined && inbox.isFull) await inbox.freed;
    };
    const endRecord = (): void => {
      for (const frame of joined?.end() ?? []) {
        if (frame.bytes.length > 0) inbox.add(frame, metadata);
      }
    };
    let cancelWait: Cancel | undefined;
    const reading: Reading = { quietCount: 0 };
    this.#readings.set(connection, reading);
    let isOrderly = true;
    try {
      if (connection.shakeHands && !await this.#shakeHands(connection)) return;
      for await (const chunk of connection.chunks()) {
        reading.quietCount = undefined;
        cancelWait?.();
        await addAll(framer.add(chunk));
        if (this.#slices.isOver()) await this.#slices.pause();
        reading.quietCount = 0;
        const waitMs = joined?.startWait(clock.monotonic());
        if (waitMs !== undefined) cancelWait = timers.after(waitMs, endRecord);
      }
    } catch {
      isOrderly = false;
    }
    cancelWait?.();
    if (reading.stop === "cut" || (reading.stop === "asked" && !isOrderly)) inbox.cutCount++;
    // A sender that was asked to close can do so within a message.
    await addAll(framer.end(isOrderly && reading.stop === undefined));
    endRecord();
  }

  #createJoining(peer: string): JoinedFrames | undefined {
    const { options: { multiline, format, zone }, context: { status, clock } } = this;
    if (multiline === undefined) return undefined;
    const joining = toJoining(multiline, (problem) => {
      const text = `${peer}: ${problem}`;
      status.report({
        kind: "warning",
        code: "line_incomplete",
        isEvent: true,
        key: problem,
        text,
      });
    });
    return new JoinedFrames(
      joining,
      multiline.timeoutMs,
      format === "syslog" ? (text) => parseSyslog(text, zone, clock.wall()) : undefined,
    );
  }

  async #shakeHands(connection: Connection): Promise<boolean> {
    const { connectTimeoutMs } = STEP_LIMITS;
    const problem = "have failed in the TLS handshake";
    const cancel = this.context.timers.after(connectTimeoutMs, () => {
      this.#warn("connection_doubtful", problem, `it has not ended within ${connectTimeoutMs} ms`);
      connection.close();
    });
    try {
      return await connection.shakeHands?.() === true;
    } catch (error) {
      this.#warn("connection_doubtful", problem, messageOf(error));
      return false;
    } finally {
      cancel();
    }
  }

  #warn(code: ProblemCode, problem: string, reason: string): void {
    const count = (this.#problemCounts.get(problem) ?? 0) + 1;
    this.#problemCounts.set(problem, count);
    const text = `connections ${problem} (${count} so far): ${reason}`;
    this.context.status.report({ kind: "warning", code, isEvent: true, key: problem, text });
  }
}
