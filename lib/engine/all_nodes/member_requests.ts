import { ConveyorError, type Millis, type NodeId, type Timing } from "../../base/mod.ts";
import type { HistoryRecorder } from "../history/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { Balancer } from "../balance/balancer.ts";
import { readStage } from "../replication/letters/letter_store.ts";
import type { Dispatcher } from "../dispatch/dispatcher.ts";
import type { PipelineStatsReader } from "../dispatch/pipeline_stats.ts";
import type { LocalProblems } from "../problems/local_problems.ts";
import type { RecordRouter } from "../record_router.ts";
import { DeadLetterSearch } from "../dead_letters/dead_letter_search.ts";
import type { PeerHandlers, ResponseOf } from "../peer_requests.ts";
import { findWaitingRecords } from "./waiting_records.ts";
import { decodeSelection, type NodeUsage, type SummaryRequest } from "./messages.ts";
import type { RetireResponse } from "./node_removal.ts";
import { waitForAdoptions } from "./pending_adoptions.ts";
import type { NodeCopies, PipelineProgress } from "./pipeline_progress.ts";
import { summarize } from "./pipeline_summary.ts";
import { findCopiedSources } from "./stranded_partitions.ts";

export type MemberRequestOptions = Timing & {
  readonly plane: ControlPlane;
  readonly nodeId: NodeId;
  readonly records: RecordRouter;
  readonly dispatcher: Dispatcher;
  readonly balancer: Pick<Balancer, "handlers" | "countShare" | "load" | "problems">;
  readonly stats: PipelineStatsReader;
  readonly readUsage: () => Promise<Omit<NodeUsage, "nodeId" | "deadLetters">>;
  /** The time that the oldest unfinished record of a built-in source has there, by pipeline. */
  readonly findOldestUnfinished?: () => ReadonlyMap<string, Millis>;
  readonly history?: Pick<HistoryRecorder, "read" | "adopt">;
  readonly manifestFileOf?: (pipelineId: string) => string | undefined;
};

/** Answers requests about the records of this node. */
export class MemberRequestHandler {
  constructor(
    private readonly options: MemberRequestOptions,
    private readonly problems: LocalProblems,
  ) {}

  createHandlers(): PeerHandlers {
    const { records, dispatcher, nodeId, plane, readUsage, clock, timers } = this.options;
    const { deadLetters, partitions, copies } = records;
    return {
      ...copies.createHandlers(),
      ...this.options.balancer.handlers,
      push: (push) => records.pushes.acceptForwarded(push),
      progress: ({ pipelineId }) => this.#progress(pipelineId),
      summaries: (request) => this.#summaries(request),
      usage: async () => ({
        ...await readUsage(),
        nodeId,
        deadLetters: this.#deadLetterCount(),
        partitions: this.options.balancer.countShare(),
        load: this.options.balancer.load,
        placement: this.options.balancer.problems,
      }),
      reasons: ({ pipelineId }) => deadLetters.reasons(pipelineId),
      in_flight: ({ serviceId }) => dispatcher.recordsInFlight(serviceId),
      unadopted: () => waitForAdoptions(records, timers),
      list: ({ filter, after, limit, origin = nodeId, records: selected }) => {
        const reader = origin === nodeId ? deadLetters : records.deadLettersOf(origin);
        return reader.list(filter, after ?? undefined, limit, origin, decodeSelection(selected));
      },
      copied_sources: ({ owner }) => findCopiedSources(plane.localState, records, owner),
      copy_problem: () => records.intakeProblem ?? "",
      copied_letters: ({ origin }) => {
        const { removalCount } = plane.localState.removedNodes;
        const isComplete = copies.letterStore.isComplete(origin, removalCount);
        const counts = copies.letterStore.viewOf(origin).deadLetterCounts();
        return { counts, isComplete, removalCount };
      },
      copied_positions: async ({ origin, stage }) => {
        const positions: number[] = [];
        for await (const letters of readStage(copies.letterStore.viewOf(origin), stage, 0)) {
          positions.push(...letters.map(({ position }) => position));
        }
        return positions;
      },
      replay: ({ filter, records: selected, range }) => {
        records.refresh();
        return deadLetters.replay(filter, decodeSelection(selected), range);
      },
      discard: ({ filter, records: selected, range }) =>
        deadLetters.discard(filter, decodeSelection(selected), range),
      search: ({ query, range }) => {
        if (query.action === "replay") records.refresh();
        const countFinished = () => this.#countFinished();
        const search = new DeadLetterSearch({ clock, timers, nodeId, deadLetters, countFinished });
        return search.run(query, range);
      },
      history: ({ pipelineId, from }) => {
        const history = this.options.history?.read(pipelineId, from);
        if (history === undefined) throw new ConveyorError("unimplemented", "no history");
        return history;
      },
      adopt_history: ({ pipelineId, history }) => this.options.history?.adopt(pipelineId, history),
      dedupe_keys: (part) => {
        if (dispatcher.keys === undefined) throw new ConveyorError("unimplemented", "no keys");
        return dispatcher.keys.receive(part);
      },
      waiting: async (
        query,
      ) => [...(await findWaitingRecords(records, clock, { ...query, where: "true" })).records],
      search_waiting: (query) => findWaitingRecords(records, clock, query),
      tap: ({ id, filter }) => dispatcher.taps.read(id, filter),
      release: ({ sourceId, partitions: numbers }) =>
        partitions.release(numbers.map((partition) => ({ sourceId, partition })), {}),
      retire: ({ successors }) => this.retire(successors),
      reset_offset: async ({ offset, ...id }) => {
        let revision = 0;
        await partitions.resetOffset(id, BigInt(offset), { onCommitted: (it) => revision = it });
        return revision;
      },
    };
  }

  /** Hands the partitions over. Returns what a removal of this node would still lose. */
  async retire(successors: readonly NodeId[]): Promise<RetireResponse> {
    const { records, stats } = this.options;
    records.repeats.expectRemoval();
    await records.partitions.retire(successors);
    await records.repeats.flush();
    // The copy of a finished replay would become a dead letter again.
    const replays = stats.all().reduce((sum, { replays }) => sum + replays.waiting, 0) ||
      records.copies.letters.staleCount || Number(records.copies.letters.isAdopting);
    // Dead letters count once they are on disk.
    await records.writer.write({});
    return { deadLetters: this.#deadLetterCount(), replays };
  }

  #countFinished(): number {
    let count = 0;
    for (const { ledger: { counts } } of this.options.records.buffer.backlogs()) {
      count += counts.accepted - counts.waiting;
    }
    return count;
  }

  #deadLetterCount(): number {
    return this.options.records.deadLetters.counts().reduce((sum, { count }) => sum + count, 0);
  }

  /** For one pipeline, or for all. */
  #readCopies(only: string | undefined): (pipelineId: string) => NodeCopies {
    const isEmpty = only !== undefined && this.options.stats.isEmpty(only);
    const reliances = isEmpty ? undefined : this.options.records.copies.status.reliances(only);
    const isStarting = this.options.records.nodeStart.isStarting || undefined;
    return (pipelineId) => ({ reliances: reliances?.get(pipelineId), isStarting });
  }

  async #summaries(
    { pipelineId: only, omitsIdle }: SummaryRequest,
  ): Promise<ResponseOf<"summaries">> {
    const { stats, records, clock, findOldestUnfinished } = this.options;
    await this.problems.oldestLetters.refresh(records.deadLetters, only);
    const copiesOf = this.#readCopies(only);
    const oldest = findOldestUnfinished?.();
    const now = clock.wall();
    const pipelines = only === undefined ? stats.all() : [stats.of(only)];
    // A source does not know the records that an earlier run has stored.
    const storedAges = pipelines.some(({ ledger }) => ledger.waiting > 0)
      ? records.ages.findOldest(only, (sourceId) => !records.copies.placement.isPushed(sourceId))
      : undefined;
    return pipelines.flatMap((pipeline) => {
      const { pipelineId, ledger, onOneDisk, stages } = pipeline;
      const problems = this.problems.find(pipeline);
      const copies = copiesOf(pipelineId);
      const logLags = stages.map(({ logLag }) => logLag?.ms ?? 0);
      const storedAge = storedAges?.get(pipelineId) ?? 0;
      const sourceLag = Math.max(storedAge, now - (oldest?.get(pipelineId) ?? now), ...logLags);
      const isIdle = problems.length + ledger.waiting + onOneDisk + sourceLag === 0;
      if (omitsIdle && isIdle && !copies.isStarting) return [];
      return [[pipelineId, { ...summarize(pipeline), ...copies, problems, sourceLag }] as const];
    });
  }

  #progress(pipelineId: string): PipelineProgress {
    const { stats } = this.options;
    const { ledger, replays, onOneDisk, stages, unacceptedCount } = stats.of(pipelineId);
    return {
      ledger,
      ...unacceptedCount > 0 && { unacceptedCount },
      replays,
      onOneDisk,
      manifestFile: this.options.manifestFileOf?.(pipelineId),
      ...this.#readCopies(pipelineId)(pipelineId),
      stages: Object.fromEntries(
        stages.map((stage) => {
          const { stageId, problems: _, isPaused: __, ...progress } = stage;
          return [stageId, progress];
        }),
      ),
    };
  }
}
