import { Buffer } from "node:buffer";
import { status as Code } from "@grpc/grpc-js";
import { type Connect, ServiceCallError } from "../../../lib/engine/mod.ts";
import type { NodeProcess } from "../machine.ts";
import type { Random } from "../random.ts";
import { lotOf, recordKey } from "../record_path/item.ts";
import {
  decodeRequest,
  encodeProcessed,
  encodeWritten,
  type Verdict,
} from "../record_path/wire.ts";
import type { World } from "../world.ts";
import { PIPELINE_ID } from "./layout.ts";
import type { EditOracle } from "./oracle.ts";

/** The steps and sinks that are services. Their host says what they do; that of a step is one letter. */
export class TrailServices {
  /** Hosts that cannot be reached. */
  readonly down = new Set<string>();
  readonly #random: Random;

  constructor(
    readonly world: World,
    readonly oracle: EditOracle,
    public refusedShare: number,
    readonly checksSinks = true,
  ) {
    this.#random = world.random("services");
  }

  connect(process: NodeProcess): Connect {
    const later = (task: () => void) => this.world.time.after(this.#random.between(1, 40), task);
    return ({ host }) => ({
      close: () => {},
      call: (path, request, signal) =>
        new Promise((resolve, reject) => {
          const fail = (code: Code) => reject(new ServiceCallError(code, "simulated"));
          later(() => {
            if (!process.isAlive) return;
            if (signal.aborted) return process.run(() => fail(Code.CANCELLED));
            if (this.down.has(host)) return process.run(() => fail(Code.UNAVAILABLE));
            const response = path.endsWith("Batch")
              ? this.#respond(process, host, request)
              : Buffer.alloc(0);
            later(() => process.run(() => resolve(response)));
          });
        }),
    });
  }

  #respond(process: NodeProcess, host: string, request: Uint8Array): Buffer {
    const records = decodeRequest(request);
    const isStep = host.length === 1;
    const verdicts = records.map(({ item, payload }): Verdict => {
      const { trail = "" } = JSON.parse(new TextDecoder().decode(payload));
      const isRefused = lotOf(host, item) < this.refusedShare;
      this.world.trace.note(
        `${host} ${isRefused ? "refuses" : "gets"} ${recordKey(item)} "${trail}"`,
      );
      if (isRefused) this.oracle.onRecordRefused(host, recordKey(item));
      else if (!isStep && this.checksSinks) this.oracle.onWritten(host, item, trail);
      if (!isRefused && !isStep) {
        const record = recordKey(item);
        const copies = this.oracle.replayed.has(record) ? Infinity : 1;
        const write = { sink: host, pipelineId: PIPELINE_ID, record, part: item.part, copies };
        this.world.repeats.onWritten(process, write);
      }
      const output = { ...item, trail: trail + host.toUpperCase() };
      return isRefused
        ? { type: "refused", isRetryable: false }
        : { type: "done", outputs: [output] };
    });
    return (isStep ? encodeProcessed : encodeWritten)(records, verdicts);
  }
}
