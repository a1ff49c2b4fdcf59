import { Buffer } from "node:buffer";
import { status as Code } from "@grpc/grpc-js";
import type { Endpoint, Millis } from "../../../lib/base/mod.ts";
import { type Connect, ServiceCallError } from "../../../lib/engine/mod.ts";
import type { SimulationView } from "../invariant.ts";
import type { RecordDelivery } from "../invariants/record_delivery.ts";
import type { NodeProcess } from "../machine.ts";
import type { Random } from "../random.ts";
import type { Trace } from "../trace.ts";
import { decodeWrites, encodeWritten } from "./wire.ts";

export const SINK_ENDPOINT: Endpoint = { host: "sink", port: 1, useTls: false };

/** Deadline of calls. */
const CALL_TIMEOUT_MS: Millis = 1_000;

type Surroundings = Pick<SimulationView, "time" | "now"> & {
  readonly isHealed: boolean;
  readonly trace: Trace;
  readonly records: RecordDelivery;
  random(part: string): Random;
};

/** A service outside the cluster. It is sometimes down, and sometimes loses a response. */
export class SimulatedSink {
  readonly #world: Surroundings;
  readonly #random: Random;
  #isDownUntil: Millis = 0;

  constructor(world: Surroundings) {
    this.#world = world;
    this.#random = world.random("sink");
  }

  /** Connects a process to the sink. */
  connect(process: NodeProcess): Connect {
    return () => ({
      call: (_path, request, signal) => this.#call(process, request, signal),
      close: () => {},
    });
  }

  #call(process: NodeProcess, request: Uint8Array, signal: AbortSignal): Promise<Buffer> {
    const { time } = this.#world;
    return new Promise((resolve, reject) => {
      const fail = (code: Code) => process.run(() => reject(new ServiceCallError(code, "failed")));
      if (signal.aborted) return fail(Code.CANCELLED);
      signal.addEventListener("abort", () => fail(Code.CANCELLED), { once: true });
      // A request in flight arrives although the process crashes or cancels the call.
      time.after(this.#random.exponential(3), () => {
        if (!this.#isUp()) return fail(Code.UNAVAILABLE);
        this.#write(process, request);
        const isLost = !this.#world.isHealed && this.#random.chance(0.02);
        if (isLost) time.after(CALL_TIMEOUT_MS, () => fail(Code.DEADLINE_EXCEEDED));
        else {time.after(this.#random.exponential(3), () =>
            process.run(() =>
              resolve(encodeWritten())
            ));}
      });
    });
  }

  #write(process: NodeProcess, request: Uint8Array): void {
    for (const { sourceId, number } of decodeWrites(request)) {
      this.#world.trace.note(`${process.name} delivers ${sourceId} ${number}`);
      this.#world.records.onDelivered(sourceId, number);
    }
  }

  #isUp(): boolean {
    const { now, isHealed } = this.#world;
    if (isHealed) return true;
    if (now >= this.#isDownUntil && this.#random.chance(0.03)) {
      this.#isDownUntil = now + this.#random.exponential(1_000);
    }
    return now >= this.#isDownUntil;
  }
}
