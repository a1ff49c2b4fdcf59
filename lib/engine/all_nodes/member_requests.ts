import { Buffer } from "node:buffer";
import { type Clock, ConveyorError, NO_BYTES, type NodeId, type Timers } from "../../base/mod.ts";
import type { HistoryRecorder, PipelineHistory } from "../history/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { DeadLetterCount, DeadLetterKey } from "../../cluster/storage/mod.ts";
import { readStage } from "../copies/letter_store.ts";
import type { StageKey } from "../copies/messages.ts";
import type {
  DeadLetterChange,
  DeadLetterFilter,
  DeadLetterRange,
  ReasonCounts,
} from "../dead_letters/dead_letter_manager.ts";
import { RecordSelection, type SelectedRecord } from "../dead_letters/record_selection.ts";
import type { Dispatcher } from "../dispatch/dispatcher.ts";
import type { PipelineStatsReader } from "../dispatch/pipeline_stats.ts";
import type { RecordRouter } from "../record_router.ts";
import {
  DeadLetterSearch,
  type SearchQuery,
  type SearchResult,
} from "../dead_letters/dead_letter_search.ts";
import { listWaitingRecords, type WaitingRecord } from "./waiting_records.ts";
import type { TapFilter } from "../taps/tap.ts";
import { joinEvents } from "../taps/tap_event.ts";
import { decodeRecordId } from "../../model/record/mod.ts";
import { encodeNodePage } from "./dead_letter_pages.ts";
import type { RetireResponse } from "./node_removal.ts";
import type { NodeCopies, PipelineProgress } from "./pipeline_progress.ts";
import { type PipelineSummary, summarize } from "./pipeline_summary.ts";
import { findCopiedSources } from "./stranded_partitions.ts";

/** Version and resources of a node. Nodes exchange this type as JSON. */
export type NodeUsage = {
  readonly nodeId: NodeId;
  readonly version: string;
  /** Memory of the process. */
  readonly memoryBytes: number;
  /** Of the file system with the data directory. */
  readonly diskFreeBytes: number;
  readonly diskTotalBytes: number;
  /** Undefined from nodes that don't know the field. */
  readonly deadLetters?: number | undefined;
  /** Undefined if it has none that other hosts can use, and from nodes that don't know the field. */
  readonly httpUrl?: string | undefined;
};

export type ReadUsage = () => Promise<Omit<NodeUsage, "nodeId" | "deadLetters">>;

/** The copies that a node has of the dead letters of another. */
export type CopiedLetters = {
  readonly counts: readonly DeadLetterCount[];
  /** Whether it has all. That holds until `removalCount`, the number of removed nodes, rises. */
  readonly isComplete: boolean;
  readonly removalCount: number;
};

/** A record of a `SelectedRecord`, in base64. */
type EncodedRecord = {
  readonly id: string;
  readonly record?: string | undefined;
  readonly checksum?: number | undefined;
};

/** A request from one node to another, as JSON. */
export type MemberRequest =
  | { readonly type: "progress"; readonly pipelineId: string }
  | {
    readonly type: "summaries";
    /** Without it, all pipelines. */
    readonly pipelineId?: string | undefined;
  }
  | { readonly type: "usage" }
  | { readonly type: "copied_letters"; readonly origin: NodeId }
  /** The positions of its copies of that stage. */
  | { readonly type: "copied_positions"; readonly origin: NodeId; readonly stage: StageKey }
  /** The sources of which it holds copies for that node. */
  | { readonly type: "copied_sources"; readonly owner: NodeId }
  /** Why no node takes its copies; "" if one does. */
  | { readonly type: "copy_problem" }
  | { readonly type: "reasons"; readonly pipelineId: string }
  | { readonly type: "in_flight"; readonly serviceId: string }
  | {
    readonly type: "list";
    /** The absent node whose copies are listed instead of its own. */
    readonly origin?: NodeId;
    readonly filter: DeadLetterFilter;
    readonly after: DeadLetterKey | null;
    readonly limit: number;
    /** Null for all. */
    readonly records: readonly EncodedRecord[] | null;
  }
  | {
    readonly type: "replay" | "discard";
    readonly filter: DeadLetterFilter;
    /** Null for all. */
    readonly records: readonly EncodedRecord[] | null;
    readonly range: DeadLetterRange;
  }
  /** Not a field of `replay` or `discard`: a node that ignores it would change all dead letters. */
  | { readonly type: "search"; readonly query: SearchQuery; readonly range: DeadLetterRange }
  | { readonly type: "history"; readonly pipelineId: string; readonly from: number }
  | { readonly type: "waiting"; readonly pipelineId: string; readonly limit: number }
  | { readonly type: "tap"; readonly id: string; readonly filter: TapFilter }
  | {
    readonly type: "release";
    readonly sourceId: string;
    readonly partitions: readonly number[];
  }
  | { readonly type: "retire"; readonly successors: readonly NodeId[] }
  | {
    readonly type: "reset_offset";
    readonly sourceId: string;
    readonly partition: number;
    /** A decimal: JSON has no 64-bit integers. */
    readonly offset: string;
  };

/** The responses that are JSON, by the type of their request. */
export type MemberResponses = {
  readonly progress: PipelineProgress;
  readonly summaries: readonly (readonly [pipelineId: string, PipelineSummary])[];
  readonly usage: NodeUsage;
  readonly copied_letters: CopiedLetters;
  readonly copied_positions: readonly number[];
  readonly copied_sources: readonly string[];
  readonly reasons: ReasonCounts;
  readonly in_flight: number;
  readonly replay: DeadLetterChange;
  readonly discard: DeadLetterChange;
  readonly search: SearchResult;
  readonly history: PipelineHistory;
  readonly waiting: readonly WaitingRecord[];
  readonly retire: RetireResponse;
};

/** A request with a response in JSON. */
export type Question<Type extends keyof MemberResponses> = MemberRequest & { readonly type: Type };

function answer<Type extends keyof MemberResponses>(
  _request: { readonly type: Type },
  response: MemberResponses[Type],
): Uint8Array {
  return Buffer.from(JSON.stringify(response));
}

export function encodeSelection(
  records: readonly SelectedRecord[] | undefined,
): readonly EncodedRecord[] | null {
  return records?.map(({ id, record, checksum }) => ({
    checksum,
    id: Buffer.from(id).toString("base64"),
    record: record && Buffer.from(record).toString("base64"),
  })) ?? null;
}

function decodeSelection(records: readonly EncodedRecord[] | null): RecordSelection {
  return new RecordSelection(
    records?.map(({ id, record, checksum }) => ({
      checksum,
      id: decodeRecordId(Buffer.from(id, "base64")),
      record: record === undefined ? undefined : Buffer.from(record, "base64"),
    })),
  );
}

/** Answers requests about the records of this node. */
export class MemberRequestHandler {
  constructor(
    private readonly nodeId: NodeId,
    private readonly plane: Pick<ControlPlane, "localState">,
    private readonly records: RecordRouter,
    private readonly dispatcher: Dispatcher,
    private readonly stats: PipelineStatsReader,
    private readonly readUsage: ReadUsage,
    private readonly system: { readonly clock: Clock; readonly timers: Timers },
    private readonly history: Pick<HistoryRecorder, "read"> | undefined,
  ) {}

  async handle(request: MemberRequest): Promise<Uint8Array> {
    const { records: { deadLetters }, dispatcher, nodeId } = this;
    switch (request.type) {
      case "progress":
        return answer(request, this.#progress(request.pipelineId));
      case "summaries": {
        const { pipelineId } = request;
        const all = pipelineId === undefined ? this.stats.all() : [this.stats.of(pipelineId)];
        const copiesOf = this.#readCopies();
        const summaries = all.map((stats) => {
          return [stats.pipelineId, {
            ...summarize(stats),
            ...copiesOf(stats.pipelineId),
          }] as const;
        });
        return answer(request, summaries);
      }
      case "usage":
        return answer(request, {
          ...await this.readUsage(),
          nodeId,
          deadLetters: this.#deadLetterCount(),
        });
      case "reasons":
        return answer(request, await deadLetters.reasons(request.pipelineId));
      case "in_flight":
        return answer(request, dispatcher.recordsInFlight(request.serviceId));
      case "list": {
        const { filter, after, limit } = request;
        const selection = decodeSelection(request.records);
        const from = after ?? undefined;
        const { origin = nodeId } = request;
        const reader = origin === nodeId ? deadLetters : this.records.deadLettersOf(origin);
        return encodeNodePage(await reader.list(filter, from, limit, origin, selection));
      }
      case "copied_sources": {
        const sources = findCopiedSources(this.plane.localState, this.records, request.owner);
        return answer(request, sources);
      }
      case "copy_problem":
        return Buffer.from(this.records.diskProblem?.reason ?? "");
      case "copied_letters": {
        const { letterStore } = this.records.copies;
        const removalCount = this.plane.localState.removedNodes.removalCount;
        const isComplete = letterStore.isComplete(request.origin, removalCount);
        const counts = letterStore.viewOf(request.origin).deadLetterCounts();
        return answer(request, { counts, isComplete, removalCount });
      }
      case "copied_positions": {
        const copies = this.records.copies.letterStore.viewOf(request.origin);
        const positions: number[] = [];
        for await (const letters of readStage(copies, request.stage, 0)) {
          positions.push(...letters.map(({ position }) => position));
        }
        return answer(request, positions);
      }
      case "replay":
      case "discard": {
        const { type, filter, records, range } = request;
        if (type === "replay") this.records.refresh();
        const change = await deadLetters[type](filter, decodeSelection(records), range);
        return answer(request, change);
      }
      case "search": {
        if (request.query.action === "replay") this.records.refresh();
        const countFinished = () => this.#countFinished();
        const search = new DeadLetterSearch({ ...this.system, nodeId, deadLetters, countFinished });
        return answer(request, await search.run(request.query, request.range));
      }
      case "history": {
        const history = this.history?.read(request.pipelineId, request.from);
        if (history === undefined) throw new ConveyorError("unimplemented", "no history");
        return answer(request, history);
      }
      case "waiting": {
        const { pipelineId, limit } = request;
        const found = await listWaitingRecords(this.records, this.system.clock, pipelineId, limit);
        return answer(request, found);
      }
      case "tap":
        return joinEvents(await dispatcher.taps.read(request.id, request.filter));
      case "release": {
        const ids = request.partitions.map((partition) => ({
          sourceId: request.sourceId,
          partition,
        }));
        await this.records.partitions.release(ids, {});
        return NO_BYTES;
      }
      case "retire":
        await this.records.partitions.retire(request.successors);
        return answer(request, await this.#countUnmovable());
      case "reset_offset": {
        let response = NO_BYTES;
        const onCommitted = (revision: number) =>
          response = new TextEncoder().encode(`${revision}`);
        await this.records.partitions.resetOffset(request, BigInt(request.offset), { onCommitted });
        return response;
      }
      default: {
        const rest: never = request;
        // Sent by a newer version.
        throw new ConveyorError("unimplemented", `unknown request ${JSON.stringify(rest)}`);
      }
    }
  }

  /** What a removal of this node would lose. */
  async #countUnmovable(): Promise<RetireResponse> {
    // The copy of a finished replay would become a dead letter again.
    const replays = this.stats.all().reduce((sum, { replays }) => sum + replays.waiting, 0) ||
      this.records.copies.letters.staleCount;
    // Dead letters count once they are on disk.
    await this.records.writer.write({});
    return { deadLetters: this.#deadLetterCount(), replays };
  }

  #countFinished(): number {
    let count = 0;
    for (const { ledger: { counts } } of this.records.buffer.backlogs()) {
      count += counts.accepted - counts.waiting;
    }
    return count;
  }

  #deadLetterCount(): number {
    return this.records.deadLetters.counts().reduce((sum, { count }) => sum + count, 0);
  }

  #readCopies(): (pipelineId: string) => NodeCopies {
    const reliances = this.records.copies.status.reliances();
    const isStarting = this.records.nodeStart.isStarting || undefined;
    return (pipelineId) => ({ reliances: reliances.get(pipelineId), isStarting });
  }

  #progress(pipelineId: string): PipelineProgress {
    const { ledger, replays, onOneDisk, stages, unacceptedCount } = this.stats.of(pipelineId);
    return {
      ledger,
      ...unacceptedCount > 0 && { unacceptedCount },
      replays,
      onOneDisk,
      ...this.#readCopies()(pipelineId),
      stages: Object.fromEntries(stages.map(({ stageId, ...progress }) => [stageId, progress])),
    };
  }
}
