import { type Cancel, ConveyorError, type Millis, type NodeId } from "../../base/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import { startTimeLimit } from "../../base/wait.ts";
import { getOwnership } from "../../cluster/state/mod.ts";
import { ignoreConveyorError } from "../replication/nodes/holders.ts";
import {
  type BalanceRequestType,
  type PeerHandlers,
  prepareCall,
  type RequestOf,
  type ResponseOf,
} from "../peer_requests.ts";
import { watchChanges } from "../routing/watch_changes.ts";
import { findPlanRole } from "../sources/plan_role.ts";
import type { SourceManager } from "../sources/source_manager.ts";
import { countNeededNodes, LoadMemory, type PlannedPartition } from "./core/mod.ts";
import { Fitness, type FitnessOptions } from "./fitness.ts";
import { LoadMeter, type LoadMeterOptions } from "./load_meter.ts";
import type { AssignRequest, NodeProblems, OfferRequest, Workload } from "./messages.ts";
import { Mover } from "./mover.ts";
import { findDemands, findPlanInput } from "./plan_input.ts";
import { Planner } from "./planner.ts";
import { findStandIns } from "./stand_ins.ts";
import type { NodeParts } from "../node_parts.ts";

export type BalancerOptions =
  & Pick<NodeParts, "plane" | "timers">
  & LoadMeterOptions
  & Omit<FitnessOptions, "onChange">
  & {
    readonly sources: SourceManager;
    /** False for `records.balance: false`. */
    readonly movesPartitions: boolean;
    /** `records.prefer_workers`. */
    readonly prefersWorkers: boolean;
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
  readonly #meter: LoadMeter;
  readonly #fitness: Fitness;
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
    const { plane, records, sources } = options;
    this.#startedAt = options.clock.monotonic();
    const onChange = (): void => void (this.#mayHaveChanged = true);
    this.#meter = new LoadMeter(options);
    const fitness = this.#fitness = new Fitness({ ...options, onChange });
    const offer = async (target: NodeId, request: OfferRequest): Promise<readonly string[]> =>
      await this.#call(target, "balance/offer", request) ?? [];
    records.copies.claims.findStandIns = async (intended, sourceIds) =>
      this.#reportsFitness
        ? await findStandIns({ plane, records, fitness, offer }, intended, sourceIds)
        : new Map();
    this.#mover = new Mover({
      ...options,
      onChange,
      isEnding: () => this.#isEnding,
      mustKeepReading: (id) => sources.mustKeepReading(id),
      offer,
    });
    this.handlers = this.#createHandlers();
    this.#subscriptions = [
      sources.watch({ onListed: () => this.#onListed(), onRunsChanged: onChange }),
      watchChanges(plane, ({ hasNewPipelines }) => {
        if (!hasNewPipelines) return;
        fitness.secrets.onPipelinesChanged();
        this.#planner?.planner.onChange();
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
    this.#fitness.stop();
    void this.#report();
  }

  /** The partitions of this node that count for the plan. O(partitions). */
  countShare(): number {
    return this.#findOwn().length;
  }

  /** The part of a core that this node has used lately. */
  get load(): number {
    return this.#meter.current.total;
  }

  /** Undefined while the plan does not depend on them. */
  get problems(): NodeProblems | undefined {
    return this.#reportsFitness ? this.#fitness.problems : undefined;
  }

  /** Undefined unless this node leads, and knows the load of all nodes. O(partitions). */
  countNeededNodes(): number | undefined {
    const { plane: { localMembers }, records } = this.options;
    const active = localMembers.length === 1 ? this.#findOwn() : this.#findPlanner()?.active;
    return active && countNeededNodes(findDemands(records, active, this.#findReserves()));
  }

  #findReserves(): NodeId[] {
    const { plane, prefersWorkers } = this.options;
    return plane.localMembers.filter(({ voter }) => voter && prefersWorkers).map(({ id }) => id);
  }

  #findOwn(): PlannedPartition[] {
    const { plane, records: { nodeId, pipelines } } = this.options;
    const { active } = findPlanInput({
      state: plane.localState,
      pipelines,
      listed: new Map(),
      workloads: new Map([[nodeId, { ...this.#readWorkload(), moving: [] }]]),
      gone: new Set(),
      loads: new LoadMemory(),
      now: this.options.clock.monotonic(),
    });
    return active.filter(({ owner }) => owner === nodeId);
  }

  get #reportsFitness(): boolean {
    return this.options.plane.localMembers.length > 1;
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
      "balance/offer": async ({ sourceIds, transfer }) => {
        const runnable = await this.#fitness.findRunnable(sourceIds);
        if (transfer) this.#fitness.arrivals.expect(transfer.from, transfer.partitions);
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

  async #claim({ partitions, minRevision, unrunnable = [] }: AssignRequest): Promise<void> {
    const { plane, records } = this.options;
    await plane.read(() => records.refresh(), { consistency: "stale", minRevision });
    const sourceIds = new Set(partitions.map(({ sourceId }) => sourceId));
    const runnable = await this.#fitness.findRunnable(sourceIds);
    const taken = new Set([...runnable, ...unrunnable]);
    if (!this.#takesWork) return;
    const current = partitions.filter((id) =>
      taken.has(id.sourceId) && getOwnership(plane.localState, id).epoch === id.epoch
    );
    const { leader } = plane.leadership;
    if (records.copies.placement.isWorker && leader !== undefined) {
      // The last owner is gone, so a partition that blocks here goes to a voter.
      this.#fitness.arrivals.expect(leader, current.filter(({ epoch }) => epoch > 0));
    }
    await records.partitions.claim(current);
    if (taken.size < sourceIds.size) await this.#report();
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
      if (this.#meter.sample()) this.#mayHaveChanged = true;
      if (this.#reportsFitness) this.#fitness.check();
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
      findReserves: () => this.#findReserves(),
      listPartitions: () => sources.listPartitions(),
      assign: (target, request) => this.#call(target, "balance/assign", request),
      move: (owner, request) => this.#call(owner, "balance/move", request),
    });
    this.#planner = { term, planner };
    return planner;
  }

  #readWorkload(): Workload {
    const { moving, staying } = this.#mover;
    const { sources } = this.options;
    const workload = { takesWork: this.#takesWork, ended: sources.findEnded(), moving, staying };
    const { standing, problems, arrivals: { returning } } = this.#fitness;
    const unfit = problems.unfit.map(([pipelineId]) => pipelineId);
    return { ...workload, load: this.#meter.reported, standing, unfit, returning };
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
    const cancel = startTimeLimit(timers, ANSWER_MS, () => timeout.abort());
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
