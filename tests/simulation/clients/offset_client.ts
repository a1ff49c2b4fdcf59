import {
  type CommitGroupOffset,
  type CommitOffset,
  getGroupOffsets,
  getSourceOffsets,
  getSourceWatermarks,
  type ReplicatedState,
  type ReportWatermark,
} from "../../../lib/cluster/state/mod.ts";
import type { OffsetInput, OffsetOutput, OpenOperation } from "../../linearizability/mod.ts";
import type { NodeProcess } from "../machine.ts";
import { RecordedClient, type Target } from "./recorded_client.ts";

/** Commits and reads the offsets of sources and groups, and watermarks. */
export class OffsetClient extends RecordedClient<OffsetInput, OffsetOutput> {
  protected override async runOperation(process: NodeProcess, target: Target): Promise<void> {
    if (this.random.chance(0.5)) await this.#commit(process, target);
    else await this.#read(process, target);
  }

  async #commit(process: NodeProcess, { key, slot, generation }: Target): Promise<void> {
    const highBits = BigInt(this.random.integer(0, 1_000)) +
      (this.random.chance(0.1) ? 2n ** 30n : 0n);
    // The low bits make each commit unique.
    const offset = highBits * 2n ** 32n + BigInt(this.nextUniqueNumber());
    const kind = kindOf(slot);
    const reset = kind !== "watermark" && this.random.chance(0.3);
    const open = this.history.begin(this.number, key, { type: "commit", offset, reset });
    const written = await this.write(process, commandOf(kind, key, slot, offset, reset));
    if (written.type === "unknown") this.keys.countUnknown(slot, generation);
    if (written.type !== "done") return close(open, written.type);
    const isIgnored = "accepted" in written.result && !written.result.accepted;
    close(open, isIgnored ? "rejected" : "done");
  }

  async #read(process: NodeProcess, { key, slot }: Target): Promise<void> {
    const open = this.history.begin(this.number, key, { type: "read" });
    const read = await this.linearizableRead(
      process,
      (state) => offsetIn(state, kindOf(slot), key, slot),
    );
    if (read === undefined) return open.discard();
    open.complete({ type: "offset", offset: read.value });
  }
}

/** All of them only decrease by a reset. */
const KINDS = ["source", "group", "watermark"] as const;

type Kind = (typeof KINDS)[number];

function kindOf(slot: number): Kind {
  return KINDS[slot % KINDS.length] ?? "source";
}

type Commit = CommitOffset | CommitGroupOffset | ReportWatermark;

function commandOf(
  kind: Kind,
  key: string,
  partition: number,
  offset: bigint,
  reset: boolean,
): Commit {
  const place = { sourceId: key, partition, timestamp: undefined };
  switch (kind) {
    case "source":
      return { type: "commit_offset", ...place, offset, reset };
    case "group": {
      const unfenced = { serviceId: "", generation: 0n };
      return { type: "commit_group_offset", groupId: key, ...place, offset, reset, ...unfenced };
    }
    case "watermark":
      return { type: "report_watermark", ...place, position: offset };
    default: {
      const rest: never = kind;
      return rest;
    }
  }
}

function offsetIn(
  state: ReplicatedState,
  kind: Kind,
  key: string,
  partition: number,
): bigint | undefined {
  switch (kind) {
    case "source":
      return getSourceOffsets(state, key, partition).get(partition)?.offset;
    case "group":
      return getGroupOffsets(state, key, key).get(key)?.get(partition)?.offset;
    case "watermark":
      return getSourceWatermarks(state, key, partition).watermarks[0]?.position;
    default: {
      const rest: never = kind;
      return rest;
    }
  }
}

function close(
  open: OpenOperation<OffsetOutput>,
  outcome: "done" | "rejected" | "refused" | "unknown",
): void {
  switch (outcome) {
    case "done":
      return open.complete({ type: "committed" });
    case "rejected":
      return open.complete({ type: "refused" });
    case "refused":
      return open.discard();
    case "unknown":
      return open.outcomeUnknown();
  }
}
