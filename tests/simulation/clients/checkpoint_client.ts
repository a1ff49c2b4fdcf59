import type { ErrorCode } from "../../../lib/base/mod.ts";
import { concatBytes } from "../../../lib/base/mod.ts";
import { type Checkpoint, getCheckpoint } from "../../../lib/cluster/state/mod.ts";
import type { OffsetInput, OffsetOutput, OpenOperation } from "../../linearizability/mod.ts";
import type { NodeProcess } from "../machine.ts";
import { RecordedClient, type Target } from "./recorded_client.ts";

/** Some fit into one log entry, others are uploaded in parts. */
const SIZES = [0, 4, 200, 1_200, 2_600];

/**
 * Saves and reads checkpoints. The data of each consists of one repeated number, which reveals mixed
 * up parts. The linearizability model treats checkpoints as offsets with resets.
 */
export class CheckpointClient extends RecordedClient<OffsetInput, OffsetOutput> {
  protected override async runOperation(process: NodeProcess, target: Target): Promise<void> {
    if (this.random.chance(0.5)) await this.#save(process, target);
    else await this.#read(process, target);
  }

  async #save(process: NodeProcess, { key, slot, generation }: Target): Promise<void> {
    const number = this.nextUniqueNumber();
    const data = repeat(number, this.random.pick(SIZES));
    const input = { type: "commit", offset: BigInt(number), reset: true } as const;
    const open = this.history.begin(this.number, key, input);
    const checkpointId = `${number}/${data.length}`;
    const checkpoint = { serviceId: key, checkpointId, sourceOffsets: new Map(), data };
    const options = this.randomCancellation(process);
    const result = await process.call((node) => node.saveCheckpoint(checkpoint, options));
    if (result.type === "answered") {
      this.world.coverage.count("checkpoints saved");
      return open.complete({ type: "committed" });
    }
    const isRefused = result.type === "failed" && this.#isRefusal(result.error);
    if (isRefused) return open.discard();
    this.keys.countUnknown(slot, generation);
    open.outcomeUnknown();
  }

  /** Whether the error guarantees that the checkpoint is never saved. */
  #isRefusal({ code, message }: { code: ErrorCode; message: string }): boolean {
    if (code === "unavailable" || code === "resource_exhausted") return true;
    if (code === "outcome_unknown" || code === "cancelled") return false;
    this.world.fail("calls fail with expected errors only", `${code}: ${message}`);
    return false;
  }

  async #read(process: NodeProcess, { key }: Target): Promise<void> {
    const open: OpenOperation<OffsetOutput> = this.history
      .begin(this.number, key, { type: "read" });
    const read = await this.linearizableRead(process, (state) => getCheckpoint(state, key));
    if (read === undefined) return open.discard();
    const offset = read.value === undefined ? undefined : BigInt(this.#numberOf(read.value));
    open.complete({ type: "offset", offset });
  }

  #numberOf({ serviceId, checkpointId, data }: Checkpoint): number {
    const [number = 0, length = 0] = checkpointId.split("/").map(Number);
    const expected = repeat(number, length);
    const found = concatBytes(data);
    if (found.length !== length || found.some((byte, i) => byte !== expected[i])) {
      this.world.fail(
        "checkpoints are complete",
        `checkpoint ${checkpointId} of ${serviceId} has wrong data`,
      );
    }
    return number;
  }
}

function repeat(number: number, length: number): Uint8Array {
  return new Uint8Array(Uint32Array.from({ length: length / 4 }, () => number).buffer);
}
