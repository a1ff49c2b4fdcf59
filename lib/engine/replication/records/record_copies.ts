import { ConveyorError, type NodeId } from "../../../base/mod.ts";
import type { Demand, LogEpoch, Portion, ReplicationInput } from "../core/mod.ts";
import { findLog, idOf } from "../../ownership/partition_queue.ts";
import { ignoreConveyorError } from "../nodes/holders.ts";
import { readCopies } from "./read_copies.ts";
import { hasAll, packSpan, unpackSpan } from "../nodes/spans.ts";
import type { CopyParts } from "../../copy_parts.ts";

export type Sent = Omit<Extract<ReplicationInput, { type: "sent" }>, "type" | "lane">;

export const FAILED: Sent = { holders: [], done: [], hasFailed: true };

/** Carries out the effects of the core on the copies of this node's records. */
export class RecordCopies {
  /** The token of each node's last inventory. */
  readonly #listings = new Map<NodeId, string>();
  #hasFailed = false;

  constructor(private readonly options: CopyParts) {}

  async send(portions: readonly Portion[], demand: Demand): Promise<Sent> {
    const { buffer, writer, holders, start, logger } = this.options;
    try {
      const { copies, logs, done } = await readCopies(writer, buffer, portions);
      if (copies.length === 0) return { holders: [], done, hasFailed: false };
      const answers = await holders.send("records", copies, demand);
      if (answers.length === demand.count) this.#hasFailed = false;
      // The holder knows that their epochs have ended, and this node does not yet.
      const refused = new Set(answers.flatMap(({ response }) => response.map((i) => logs[i])));
      return {
        holders: answers.map(({ holder }) => holder),
        done: done.filter(({ log }) => !refused.has(log)),
        hasFailed: refused.size > 0 || answers.length < demand.count,
      };
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      if (!this.#hasFailed && !start.isStopped) {
        logger.warn("cannot copy records; sources wait", { error: error.message });
      }
      this.#hasFailed = true;
      return FAILED;
    }
  }

  /** The spans in which the node has a copy of every record. */
  async compare(id: NodeId, logs: readonly LogEpoch[]): Promise<Portion[]> {
    const { buffer, holders, nodeId: origin } = this.options;
    const asked = logs.filter(({ log }) => findLog(buffer, log)?.numbered.isEmpty === false);
    const partitions = asked.map(({ log, epoch }) => ({ ...idOf(log), epoch }));
    const inventory = asked.length === 0 ? undefined : await holders
      .call(id, "inventory", { origin, partitions }).catch(ignoreConveyorError);
    this.#listings.set(id, inventory?.token ?? "");
    return asked.map(({ log, epoch }, i) => {
      const [partition, spans = []] = [findLog(buffer, log), inventory?.spans[i]?.map(unpackSpan)];
      return { log, epoch, spans: spans.filter((span) => partition && hasAll(partition, span)) };
    });
  }

  /** If it fails, the copies stay until the offset passes them. */
  drop(id: NodeId, portions: readonly Portion[]): void {
    const { holders, nodeId: origin } = this.options;
    const partitions = portions.map(({ log, epoch, spans }) => ({
      ...idOf(log),
      epoch,
      spans: spans.map(packSpan),
    }));
    const token = this.#listings.get(id) ?? "";
    holders.call(id, "drop", { origin, token, partitions }).catch(ignoreConveyorError);
  }
}
