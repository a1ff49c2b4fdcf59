import { type Clock, ConveyorError, type NodeId, type Timers } from "../../base/mod.ts";
import { type HistoryRecorder, mergeHistories, type PipelineHistory } from "../history/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { isCopyRequest } from "../copies/messages.ts";
import type { Dispatcher } from "../dispatch/dispatcher.ts";
import type { PipelineStatsReader } from "../dispatch/pipeline_stats.ts";
import { handlePush, isPush } from "../copies/ownership/remote_push.ts";
import type { RecordRouter } from "../record_router.ts";
import type { TapFilter } from "../taps/tap.ts";
import { ClusterDeadLetters } from "./cluster_dead_letters.ts";
import { ClusterOffsets } from "./cluster_offsets.ts";
import { ClusterProgress } from "./cluster_progress.ts";
import { ClusterSearch } from "./cluster_search.ts";
import { isDispensable } from "./is_dispensable.ts";
import { MemberCalls, toString } from "./member_calls.ts";
import { type MemberRequest, MemberRequestHandler, type ReadUsage } from "./member_requests.ts";
import { NodeRemoval } from "./node_removal.ts";
import { tapNodes } from "./tap_nodes.ts";

export type ClusterRecordsOptions = {
  readonly plane: ControlPlane;
  readonly nodeId: NodeId;
  readonly records: RecordRouter;
  readonly dispatcher: Dispatcher;
  readonly stats: PipelineStatsReader;
  readonly readUsage: ReadUsage;
  readonly history?: Pick<HistoryRecorder, "read">;
  readonly clock: Clock;
  readonly timers: Timers;
};

/** Composes what concerns the records of all nodes, and answers the requests of other nodes. */
export class ClusterRecords {
  readonly progress: ClusterProgress;
  readonly deadLetters: ClusterDeadLetters;
  readonly search: ClusterSearch;
  readonly offsets: ClusterOffsets;
  readonly removal: NodeRemoval;
  readonly #handler: MemberRequestHandler;
  readonly #calls: MemberCalls;
  #tapCount = 0;

  constructor(private readonly options: ClusterRecordsOptions) {
    const { plane, nodeId, records, dispatcher, stats, readUsage } = options;
    this.#handler = new MemberRequestHandler(
      nodeId,
      plane,
      records,
      dispatcher,
      stats,
      readUsage,
      options,
      options.history,
    );
    const calls = this.#calls = new MemberCalls({ ...options, handler: this.#handler });
    this.progress = new ClusterProgress(calls, options);
    this.deadLetters = new ClusterDeadLetters(calls, records);
    this.search = new ClusterSearch(calls, options);
    this.offsets = new ClusterOffsets(calls, options);
    this.removal = new NodeRemoval({
      ...options,
      isDispensable: (id, options) => isDispensable(id, { plane, records, calls }, options),
      retire: (id, successors, options) => calls.ask(id, { type: "retire", successors }, options),
    });
    plane.handleMemberCalls((request) => this.#handle(request));
  }

  /** The history of a pipeline on the nodes that respond, from a wall-clock time on. */
  async readHistory(
    pipelineId: string,
    from: number,
  ): Promise<PipelineHistory & { readonly unreachable: readonly NodeId[] }> {
    const { responses, unreachable } = await this.#calls.callAll({
      type: "history",
      pipelineId,
      from,
    });
    return { ...mergeHistories(responses), unreachable };
  }

  /**
   * A sample of the records that pass through a pipeline on all nodes, as encoded `router.TapEvent`
   * messages. It ends soon after `signal` is aborted. A node that can't be reached is named in an event.
   */
  async *tapPipeline(filter: TapFilter, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    if (filter.where !== undefined) await this.search.checkWhere(filter.where);
    const request = {
      type: "tap",
      id: `${this.options.nodeId}-${++this.#tapCount}`,
      filter,
    } as const;
    yield* tapNodes({
      signal,
      timers: this.options.timers,
      nodeIds: () => this.#calls.nodeIds(false),
      read: (id) => this.#calls.call(id, request, {}),
    });
  }

  async #handle(request: Uint8Array): Promise<Uint8Array> {
    const { pushes, copies } = this.options.records;
    try {
      if (isCopyRequest(request)) return await copies.handle(request);
      if (isPush(request)) return await handlePush(request, (push) => pushes.acceptForwarded(push));
      return await this.#handler.handle(JSON.parse(toString(request)) as MemberRequest);
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      throw new ConveyorError("invalid_argument", "malformed request from another node");
    }
  }
}
