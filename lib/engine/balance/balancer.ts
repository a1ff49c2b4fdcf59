import {
  type Cancel,
  type Clock,
  ConveyorError,
  type Millis,
  type NodeId,
  type Timers,
} from "../../base/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { getOwnership } from "../../cluster/state/mod.ts";
import type { ReferenceAccess } from "../catalog/mod.ts";
import { ignoreConveyorError } from "../copies/nodes/holders.ts";
import {
  type BalanceRequestType,
  type PeerHandlers,
  prepareCall,
  type RequestOf,
  type ResponseOf,
} from "../peer_requests.ts";
import type { RecordRouter } from "../record_router.ts";
import { watchChanges } from "../routing/watch_changes.ts";
import { findPlanRole } from "../sources/plan_role.ts";
import type { SourceManager } from "../sources/source_manager.ts";
import type { AssignRequest, Workload } from "./messages.ts";
import { Mover } from "./mover.ts";
import { findPlanInput } from "./plan_input.ts";
import { Planner } from "./planner.ts";
import { findRunnable } from "./runnable_sources.ts";

export type BalancerOptions = {
  readonly plane: ControlPlane;
  readonly records: RecordRouter;
  readonly sources: SourceManager;
  readonly stepAccess: ReferenceAccess;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** False for `records.balance: false`. */
  readonly movesPartitions: boolean;
};

/** How soon a new leader, a silent node or a changed workload is noticed. */
const CHECK_MS: Millis = 500;
/** New partitions within this time share a plan. */
const LISTED_MS: Millis = 20;
/** A starting node keeps its place in the plan for so long, since the nodes of a cluster start a moment apart. */
const START_MS: Millis = 3_000;
/** Time limit of a request. Pushes can be waiting for it. */
const ANSWER_MS: Millis = 1_000;

/** A node's part in the plan: it reports its workload, takes and moves partitions, and plans while it leads. */
export class Balancer {
  readonly handlers: PeerHandlers<BalanceRequestType>;
  readonly #mover: Mover;
  readonly #startedAt: Millis;
  readonly #subscriptions: readonly Cancel[];
  readonly #reporting = new Semaphore(1);
  #planner: { readonly term: number; readonly planner: Planner } | undefined;
  /** What the leader of this term has confirmed. */
  #reported:
    | { readonly term: number; readonly takesWork: boolean; readonly text: string }
    | undefined;
  #mayHaveChanged = true;
  #hasNewPartitions = false;
  /** Undefined during a round. */
  #cancelTimer: Cancel | undefined;
  #isStopped = false;

  private constructor(private readonly options: BalancerOptions) {
    const { plane, sources } = options;
    this.#startedAt = options.clock.monotonic();
    const onChange = (): void => void (this.#mayHaveChanged = true);
    this.#mover = new Mover({
      ...options,
      onChange,
      isEnding: () => this.#isEnding,
      mustKeepReading: (id) => sources.mustKeepReading(id),
      offer: async (target, sourceIds) =>
        await this.#call(target, "balance/offer", { sourceIds }) ?? [],
    });
    this.handlers = this.#createHandlers();
    this.#subscriptions = [
      sources.watch({ onListed: () => this.#onListed(), onRunsChanged: onChange }),
      watchChanges(plane, ({ hasNewPipelines }) => {
        if (hasNewPipelines) this.#planner?.planner.onChange();
      }),
      plane.watchOwnership({
        changed: (ids) => this.#planner?.planner.onOwnersChanged(ids),
        replaced: () => this.#planner?.planner.onChange(),
      }),
    ];
  }

  static start(options: BalancerOptions): Balancer {
    const balancer = new Balancer(options);
    balancer.#schedule(LISTED_MS);
    return balancer;
  }

  /** From now on the node takes no partitions. */
  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
    for (const cancel of this.#subscriptions) cancel();
    void this.#report();
  }

  /** The partitions of this node that count for the plan. O(partitions). */
  countShare(): number {
    const { plane, records: { nodeId, pipelines } } = this.options;
    const { active } = findPlanInput({
      state: plane.localState,
      pipelines,
      listed: new Map(),
      workloads: new Map([[nodeId, { ...this.#readWorkload(), moving: [] }]]),
      gone: new Set(),
    });
    return active.filter(({ owner }) => owner === nodeId).length;
  }

  get #isEnding(): boolean {
    return this.#isStopped || this.options.records.copies.claims.isRetiring;
  }

  get #takesWork(): boolean {
    const { nodeStart, diskProblem } = this.options.records;
    return !this.#isEnding && nodeStart.isRunning && diskProblem === undefined;
  }

  #createHandlers(): PeerHandlers<BalanceRequestType> {
    return {
      "balance/offer": async ({ sourceIds }) => {
        const runnable = await findRunnable(this.options, sourceIds);
        return this.#takesWork ? runnable : [];
      },
      "balance/assign": (request) => this.#claim(request),
      "balance/move": async (request) => {
        void this.#mover.move(request);
        // The next plan has to know of these moves.
        await this.#report();
      },
      "balance/report": (report) => {
        const planner = this.#findPlanner();
        if (planner === undefined) {
          throw new ConveyorError("unavailable", "this node does not plan");
        }
        planner.onReport(report);
        return this.options.plane.leadership.term;
      },
    };
  }

  async #claim({ partitions, minRevision }: AssignRequest): Promise<void> {
    const { plane, records } = this.options;
    await plane.read(() => records.refresh(), { consistency: "stale", minRevision });
    if (!this.#takesWork) return;
    const current = partitions.filter((id) =>
      getOwnership(plane.localState, id).epoch === id.epoch
    );
    await records.partitions.claim(current);
  }

  #onListed(): void {
    const planner = this.#findPlanner();
    planner?.onChange();
    if (planner === undefined || this.#hasNewPartitions) return;
    this.#hasNewPartitions = true;
    if (this.#cancelTimer !== undefined) this.#schedule(LISTED_MS);
  }

  #schedule(delayMs: Millis): void {
    const { timers, clock } = this.options;
    this.#cancelTimer?.();
    if (this.#isStopped) return;
    this.#cancelTimer = timers.after(delayMs, async () => {
      this.#cancelTimer = undefined;
      this.#hasNewPartitions = false;
      this.#mover.expireStays();
      await this.#report();
      const startedAt = clock.monotonic();
      await this.#findPlanner()?.run();
      // While thousands of pipelines are applied, planning takes a small part of the time.
      const pauseMs = Math.min(CHECK_MS, LISTED_MS + 10 * (clock.monotonic() - startedAt));
      this.#schedule(this.#hasNewPartitions ? pauseMs : CHECK_MS);
    });
  }

  /** Undefined unless this node leads. Each term has its own, since nodes report to each new leader. */
  #findPlanner(): Planner | undefined {
    const { plane, records: { nodeId, pipelines, ownerTimeoutMs }, sources } = this.options;
    const { term } = plane.leadership;
    if (findPlanRole(plane, nodeId) !== "planner") return this.#planner = undefined;
    if (this.#planner?.term === term) return this.#planner.planner;
    const planner = new Planner({
      ...this.options,
      pipelines,
      ownerTimeoutMs,
      listPartitions: () => sources.listPartitions(),
      assign: (target, request) => this.#call(target, "balance/assign", request),
      move: (owner, request) => this.#call(owner, "balance/move", request),
    });
    this.#planner = { term, planner };
    return planner;
  }

  #readWorkload(): Workload {
    const { moving, staying } = this.#mover;
    return { takesWork: this.#takesWork, ended: this.options.sources.findEnded(), moving, staying };
  }

  /** Sends the workload if the leader does not have it yet. */
  #report(): Promise<void> {
    const { plane, clock, records: { nodeId, nodeStart } } = this.options;
    return this.#reporting.run(async () => {
      const { leader, term } = plane.leadership;
      if (findPlanRole(plane, nodeId) === "unplanned") return void (this.#reported = undefined);
      const mayStartSoon = nodeStart.isStarting && clock.monotonic() - this.#startedAt < START_MS;
      if (leader === undefined || mayStartSoon) return;
      const known = this.#reported?.term === term ? this.#reported : undefined;
      if (!this.#mayHaveChanged && known?.takesWork === this.#takesWork) return;
      this.#mayHaveChanged = false;
      const workload = this.#readWorkload();
      const text = JSON.stringify(workload);
      if (text === known?.text) return;
      const confirmed = await this.#call(leader, "balance/report", { nodeId, ...workload });
      this.#reported = confirmed === undefined
        ? undefined
        : { term: confirmed, takesWork: workload.takesWork, text };
    });
  }

  /** Undefined if the node fails, or does not respond in time. */
  async #call<T extends BalanceRequestType>(
    id: NodeId,
    type: T,
    request: RequestOf<T>,
  ): Promise<ResponseOf<T> | undefined> {
    const { plane, records, timers } = this.options;
    const timeout = new AbortController();
    const cancel = timers.after(ANSWER_MS, () => timeout.abort());
    try {
      if (id === records.nodeId) return await this.handlers[type](request);
      return await prepareCall(plane, type, request)(id, timeout);
    } catch (error) {
      return ignoreConveyorError(error);
    } finally {
      cancel();
    }
  }
}
