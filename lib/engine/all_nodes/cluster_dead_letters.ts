import type { Buffer } from "node:buffer";
import { DELIVERY_LIMITS, type NodeId } from "../../base/mod.ts";
import type { CallOptions } from "../../cluster/node/api.ts";
import type {
  DeadLetterFilter,
  DeadLetterPage,
  ReasonCount,
  ReasonCounts,
} from "../dead_letters/dead_letter_manager.ts";
import type { SelectedRecord } from "../dead_letters/record_selection.ts";
import type { RecordRouter } from "../record_router.ts";
import { countCopiedLetters, listCopiedLetters } from "./copied_letters.ts";
import { decodeCursor, encodeCursor, encodeResponse } from "./dead_letter_pages.ts";
import { isUnreachable, type MemberCalls } from "./member_calls.ts";
import { encodeSelection } from "./messages.ts";
import { findUnadopted } from "./pending_adoptions.ts";

export type ChangeOptions = CallOptions & {
  /** `next` of the previous call. */
  readonly after?: string;
  /** Stop after so many; 0 for all. */
  readonly limit?: number;
};

export type DeadLetterProgress = {
  readonly count: number;
  /** "" if there are no more. */
  readonly next: string;
  /** Nodes that did not respond; their dead letters stay. */
  readonly unreachable: readonly NodeId[];
};

/** Dead letters by stage and reason. Those of absent nodes have the reason "". */
export type ReasonReport = ReasonCounts & { readonly unreachable: readonly NodeId[] };

const NO_START = { after: null, end: null } as const;

/** Lists, replays and discards the dead letters of all nodes. */
export class ClusterDeadLetters {
  constructor(private readonly calls: MemberCalls, private readonly records: RecordRouter) {}

  /**
   * Returns an encoded `router.ListDeadRecordsResponse`, which names nodes whose dead letters may be missing.
   * `after` is the `next` of the previous page. Fails with ConveyorError `invalid_argument`.
   */
  async listDeadLetters(
    filter: DeadLetterFilter,
    after: string,
    limit: number,
    { local, selected, ...options }: CallOptions & {
      readonly local: boolean;
      /** Undefined for all. */
      readonly selected?: readonly SelectedRecord[] | undefined;
    },
  ): Promise<Buffer> {
    const [firstNode, firstAfter] = after === "" ? [0, null] : decodeCursor(after);
    const records: Uint8Array[] = [];
    const unreachable: NodeId[] = [];
    let bytes = 0;
    for (const id of (await this.calls.nodeIds(local)).filter((id) => id >= firstNode)) {
      const nodeAfter = id === firstNode ? firstAfter : null;
      const rest = limit - records.length;
      let page: DeadLetterPage | undefined;
      if (rest > 0) {
        const position = { after: nodeAfter, limit: rest, records: encodeSelection(selected) };
        const request = { filter, ...position };
        try {
          await this.#noteUnadopted(id, unreachable, options);
          page = await this.calls.call(id, "list", request, options);
        } catch (error) {
          if (!isUnreachable(error)) throw error;
          const ofCopies = { ...request, origin: id };
          const copied = await listCopiedLetters(
            this.calls,
            this.records,
            ofCopies,
            unreachable,
            options,
          );
          if (!copied.isComplete) unreachable.push(id);
          page = copied;
        }
        bytes += page.records.reduce((sum, { length }) => sum + length, 0);
      }
      const isFull = records.length > 0 && bytes > DELIVERY_LIMITS.deadLetterPageBytes;
      if (page === undefined || isFull) {
        return encodeResponse(records, [id, nodeAfter], unreachable);
      }
      for (const record of page.records) records.push(record);
      if (page.next !== undefined) return encodeResponse(records, [id, page.next], unreachable);
    }
    return encodeResponse(records, undefined, unreachable);
  }

  /** Counts dead letters of all nodes by stage and reason. */
  async deadLetterReasons(pipelineId: string): Promise<ReasonReport> {
    const { responses: nodes, unreachable } = await this.calls.callAll("reasons", { pipelineId });
    const counts = new Map<string, ReasonCount>();
    const copied = (await countCopiedLetters(this.calls, this.records, unreachable))
      .filter((it) => pipelineId === "" || it.pipelineId === pipelineId)
      .map((it) => ({ ...it, reason: "" }));
    for (const one of [...nodes.flatMap(({ reasons }) => reasons), ...copied]) {
      const key = JSON.stringify([one.pipelineId, one.stageId, one.reason]);
      counts.set(key, { ...one, count: (counts.get(key)?.count ?? 0) + one.count });
    }
    return {
      reasons: [...counts.values()].sort(compareReasons),
      isComplete: unreachable.length === 0 && nodes.every(({ isComplete }) => isComplete),
      unreachable,
    };
  }

  /**
   * Replays dead letters of all nodes that respond, or some of them. Fails as `DeadLetterManager.replay`.
   */
  replayDeadLetters(
    filter: DeadLetterFilter,
    records: readonly SelectedRecord[] | undefined,
    options: ChangeOptions,
  ): Promise<DeadLetterProgress> {
    return this.#changeDeadLetters("replay", filter, records, options);
  }

  /** Deletes dead letters of all nodes that respond, or some of them. */
  discardDeadLetters(
    filter: DeadLetterFilter,
    records: readonly SelectedRecord[] | undefined,
    options: ChangeOptions,
  ): Promise<DeadLetterProgress> {
    return this.#changeDeadLetters("discard", filter, records, options);
  }

  async #noteUnadopted(holder: NodeId, unreachable: NodeId[], options: CallOptions): Promise<void> {
    const origins = await findUnadopted(this.calls, this.records, holder, options);
    unreachable.push(...origins.filter((id) => !unreachable.includes(id)));
  }

  async #changeDeadLetters(
    type: "replay" | "discard",
    filter: DeadLetterFilter,
    selected: readonly SelectedRecord[] | undefined,
    { after = "", limit = 0, ...options }: ChangeOptions,
  ): Promise<DeadLetterProgress> {
    const records = encodeSelection(selected);
    const [firstNode, firstAfter, firstEnd = null] = after === "" ? [0, null] : decodeCursor(after);
    const most = limit === 0 ? Number.MAX_SAFE_INTEGER : limit;
    const unreachable: NodeId[] = [];
    let count = 0;
    for (const id of (await this.calls.nodeIds(false)).filter((id) => id >= firstNode)) {
      if (count >= most) return { count, next: encodeCursor([id, null]), unreachable };
      const start = id === firstNode ? { after: firstAfter, end: firstEnd } : NO_START;
      const range = { ...start, limit: most - count };
      try {
        await this.#noteUnadopted(id, unreachable, options);
        const request = { filter, records, range };
        const { count: changed, next } = await this.calls.call(id, type, request, options);
        count += changed;
        if (next !== undefined) {
          return { count, next: encodeCursor([id, next.after, next.end]), unreachable };
        }
      } catch (error) {
        if (isUnreachable(error)) {
          unreachable.push(id);
          continue;
        }
        // What is done already is returned; the next call fails.
        if (count === 0) throw error;
        return { count, next: encodeCursor([id, start.after, start.end]), unreachable };
      }
    }
    return { count, next: "", unreachable };
  }
}

/** By pipeline and stage; the most frequent reason comes first. */
export function compareReasons(a: ReasonCount, b: ReasonCount): number {
  if (a.pipelineId !== b.pipelineId) return a.pipelineId < b.pipelineId ? -1 : 1;
  if (a.stageId !== b.stageId) return a.stageId < b.stageId ? -1 : 1;
  return b.count - a.count || (a.reason < b.reason ? -1 : 1);
}
