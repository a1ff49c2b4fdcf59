import { type Millis, type NodeId, PROBLEM_LIMITS } from "../../base/mod.ts";
import { mergeHistories, type PipelineHistory } from "../history/mod.ts";
import { answerPeer } from "../peer_requests.ts";
import type { TapFilter } from "../taps/tap.ts";
import { ClusterDeadLetters } from "./cluster_dead_letters.ts";
import { ClusterOffsets } from "./cluster_offsets.ts";
import { LocalProblems } from "../problems/local_problems.ts";
import { ClusterProblems } from "./cluster_problems.ts";
import { ClusterProgress } from "./cluster_progress.ts";
import { compileWhere } from "../search/record_search.ts";
import { ClusterSearch } from "./cluster_search.ts";
import { RestartReadiness } from "./restart_readiness.ts";
import { isDispensable } from "./is_dispensable.ts";
import { MemberCalls } from "./member_calls.ts";
import { MemberRequestHandler, type MemberRequestOptions } from "./member_requests.ts";
import { NodeRemoval } from "./node_removal.ts";
import { tapNodes } from "./tap_nodes.ts";

/** Composes what concerns the records of all nodes, and answers the requests of other nodes. */
export class ClusterRecords {
  readonly progress: ClusterProgress;
  readonly problems: ClusterProblems;
  readonly localProblems: LocalProblems;
  readonly copyRecovery: RestartReadiness;
  readonly deadLetters: ClusterDeadLetters;
  readonly search: ClusterSearch;
  readonly offsets: ClusterOffsets;
  readonly removal: NodeRemoval;
  readonly #calls: MemberCalls;
  #tapCount = 0;

  constructor(
    private readonly options: MemberRequestOptions,
    alertsAfterMs: Millis = PROBLEM_LIMITS.afterMs,
  ) {
    const { plane, records } = options;
    const quietMs = PROBLEM_LIMITS.quietFactor * alertsAfterMs;
    this.localProblems = new LocalProblems({ ...options, quietMs });
    const handlers = new MemberRequestHandler(options, this.localProblems).createHandlers();
    const calls = this.#calls = new MemberCalls({ ...options, handlers });
    this.progress = new ClusterProgress(calls, options);
    this.problems = new ClusterProblems(this.progress, { ...options, quietMs });
    this.copyRecovery = new RestartReadiness(this.progress, records);
    this.deadLetters = new ClusterDeadLetters(calls, records);
    this.search = new ClusterSearch(calls, options);
    this.offsets = new ClusterOffsets(calls, options);
    this.removal = new NodeRemoval({
      ...options,
      isDispensable: (id, options) => isDispensable(id, { plane, records, calls }, options),
      retire: (id, successors, options) => calls.call(id, "retire", { successors }, options),
    });
    plane.handleMemberCalls((request) => answerPeer(handlers, request));
  }

  /** Stores a new loss before the offsets pass it, since a restart would not find it again. */
  onLoss(pipelineId: string): void {
    const { records, stats } = this.options;
    records.precedeCommit(pipelineId, () => this.localProblems.keepLosses([stats.of(pipelineId)]));
  }

  /** Call it before a stop, which ends the reports of the steps. */
  keepLosses(): Promise<void> {
    return this.localProblems.keepLosses(this.options.stats.all());
  }

  /** The history of a pipeline on the nodes that respond, from a wall-clock time on. */
  async readHistory(
    pipelineId: string,
    from: number,
  ): Promise<PipelineHistory & { readonly unreachable: readonly NodeId[] }> {
    const { responses, unreachable } = await this.#calls.callAll("history", { pipelineId, from });
    return { ...mergeHistories(responses), unreachable };
  }

  /**
   * A sample of the records that pass through a pipeline on all nodes, as encoded `router.TapEvent`
   * messages. It ends soon after `signal` is aborted. A node that can't be reached is named in an event.
   */
  async *tapPipeline(filter: TapFilter, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    if (filter.where !== undefined) compileWhere(filter.where);
    const request = { id: `${this.options.nodeId}-${++this.#tapCount}`, filter };
    yield* tapNodes({
      signal,
      timers: this.options.timers,
      nodeIds: () => this.#calls.nodeIds(false),
      read: (id) => this.#calls.call(id, "tap", request, {}),
    });
  }
}
