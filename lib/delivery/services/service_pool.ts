import type { Endpoint, Millis, Rng } from "../../base/mod.ts";
import type { LoadBalance, Stage } from "../../pipeline/mod.ts";
import { findEndpoints, type ReplicatedState } from "../../state/mod.ts";
import type { StageNotices } from "../../steps/mod.ts";
import type { ChannelPool } from "./channel_pool.ts";
import { type CallOptions, GrpcStageService } from "./grpc_stage_service.ts";
import { type BalancingTarget, LoadBalancer } from "./load_balancer.ts";
import type { ServiceChoice, StageService, StageServices, Unavailable } from "./stage_service.ts";
import { StepService, type StepServiceOptions } from "./step_service.ts";

/** How calls to a service are doing. */
type CallState = {
  /** On the monotonic clock. */
  readonly backoffUntil: Millis;
  readonly hasFailed: boolean;
  readonly openCalls: number;
};

type PooledService = BalancingTarget & {
  readonly service: StageService;
  readonly calls: CallState;
  /** Concurrent calls that the service accepts; Infinity if it has not set a limit. */
  readonly maxCalls: number;
};

/** The services of one stage, as registered in the replicated state, or its built-in step. */
export class ServicePool implements StageServices {
  readonly #balancer: LoadBalancer;
  #services: readonly PooledService[] = [];
  #registrations: ReadonlySet<string> = new Set();
  #loadBalance: LoadBalance = "round_robin";
  #step: StepService | undefined;

  constructor(
    private readonly channels: ChannelPool,
    private readonly options: CallOptions,
    rng: Rng,
    private readonly stepOptions: StepServiceOptions,
  ) {
    this.#balancer = new LoadBalancer(rng);
  }

  /** Undefined unless the stage has a built-in step. */
  get notices(): StageNotices | undefined {
    return this.#step?.notices;
  }

  /** Whether the choice depends on the key of the record. */
  get isKeyed(): boolean {
    return this.#loadBalance === "consistent_hash";
  }

  /** Finds the services of the stage. One that has just registered is called without backoff. */
  update(state: ReplicatedState, stage: Stage): void {
    const { selector: { serviceName: name, groupId, labels, loadBalance }, endpoint } = stage;
    this.#loadBalance = loadBalance;
    this.#updateStep(stage);
    if (this.#step !== undefined) {
      this.#services = [createStepTarget(this.#step)];
      return;
    }
    if (endpoint !== undefined) {
      this.#services = [this.#createService(stage, "", endpoint, 1, 0)];
      return;
    }
    if (name === "") {
      this.#services = [];
      return;
    }
    const type = stage.stageType === "sink" ? "sink" : "transform";
    const found = findEndpoints(state, { name, type, groupId })
      .filter((service) => [...labels].every(([key, value]) => service.labels.get(key) === value));
    const registrations = new Set(found.map(({ registrationId }) => registrationId));
    for (const { registrationId, endpoint } of found) {
      if (!this.#registrations.has(registrationId)) this.channels.get(endpoint).reset();
    }
    this.#registrations = registrations;
    this.#services = found.map(({ serviceId, endpoint, weight, maxConcurrentRequests }) =>
      this.#createService(stage, serviceId, endpoint, weight, maxConcurrentRequests)
    );
  }

  /** Chooses a service for a call. `key` is used by `consistent_hash` only. */
  choose(now: Millis, key: Uint8Array): ServiceChoice {
    if (this.#services.length === 0) return { kind: "no_healthy_service" };
    // Keys stay with their service while it backs off.
    const candidates = this.isKeyed
      ? this.#services
      : this.#services.filter((service) => canCall(service, now));
    const chosen = this.#balancer.choose(this.#loadBalance, candidates, key);
    if (chosen === undefined) return { kind: "busy", until: earliestRetry(this.#services, now) };
    if (!canCall(chosen, now)) return { kind: "busy", until: earliestRetry([chosen], now) };
    return { kind: "service", service: chosen.service };
  }

  /** Undefined if at least one service accepts calls now. */
  unavailability(now: Millis): Unavailable | undefined {
    if (this.#services.length === 0) return { kind: "no_healthy_service" };
    if (this.#services.some((service) => canCall(service, now))) return undefined;
    return { kind: "busy", until: earliestRetry(this.#services, now) };
  }

  close(): void {
    this.#step?.close();
  }

  /** Keeps the step, and its connections, unless its options have changed. */
  #updateStep(stage: Stage): void {
    if (this.#step?.runs(stage)) return;
    this.#step?.close();
    this.#step = stage.builtin === "" ? undefined : new StepService(stage, this.stepOptions);
  }

  #createService(
    stage: Stage,
    serviceId: string,
    endpoint: Endpoint,
    weight: number,
    maxCalls: number,
  ): PooledService {
    const { channels } = this;
    const getChannel = () => channels.get(endpoint);
    return {
      name: serviceId,
      service: new GrpcStageService(serviceId, getChannel, stage, this.options),
      weight: Math.max(1, weight),
      maxCalls: maxCalls === 0 ? Infinity : maxCalls,
      // Not cached: the pool replaces a channel that was idle.
      get calls() {
        return getChannel();
      },
      get openCalls() {
        return getChannel().openCalls;
      },
    };
  }
}

function createStepTarget(step: StepService): PooledService {
  return {
    name: "",
    service: step,
    calls: step,
    weight: 1,
    maxCalls: Infinity,
    get openCalls() {
      return step.openCalls;
    },
  };
}

function canCall({ calls, maxCalls }: PooledService, now: Millis): boolean {
  if (calls.backoffUntil > now) return false;
  return calls.openCalls < (calls.hasFailed ? 1 : maxCalls);
}

/** When the first backoff ends; undefined if all services only wait for calls to finish. */
function earliestRetry(services: readonly PooledService[], now: Millis): Millis | undefined {
  const times = services.map(({ calls }) => calls.backoffUntil).filter((at) => at > now);
  return times.length === 0 ? undefined : Math.min(...times);
}
