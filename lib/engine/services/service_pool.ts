import type { Millis } from "../../base/mod.ts";
import type { Deferral } from "../dispatch/core/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import {
  findEndpoints,
  isSameAddress,
  type ReplicatedState,
  type Service,
} from "../../cluster/state/mod.ts";
import type { StageNotices } from "../../steps/mod.ts";
import { whyRefused } from "../catalog/mod.ts";
import { ChangeDetector } from "../routing/watch_changes.ts";
import type { ChannelPool } from "./channel_pool.ts";
import { type CallOptions, GrpcStageService } from "./grpc_stage_service.ts";
import { type BalancingTarget, LoadBalancer } from "./load_balancer.ts";
import type { ServiceCallError } from "./service_call_error.ts";
import type { StageService, StageServices } from "./stage_service.ts";
import { StepService, type StepServiceOptions } from "./step_service.ts";
import { ServiceSettings } from "./service_settings.ts";

/** How calls to a service are doing. */
type CallState = {
  /** On the monotonic clock. */
  readonly backoffUntil: Millis;
  readonly hasFailed: boolean;
  readonly openCalls: number;
  /** Another stage may have found it. */
  readonly outage?: ServiceCallError | undefined;
};

export type ServicePoolOptions = StepServiceOptions & Pick<CallOptions, "nextBatchId"> & {
  readonly channels: ChannelPool;
};

type PooledService = BalancingTarget & {
  readonly service: StageService;
  readonly calls: CallState;
  /** Concurrent calls that the service accepts; Infinity if it has not set a limit. */
  readonly maxCalls: number;
};

type Instance = Pick<Service, "serviceId" | "endpoint" | "weight" | "maxConcurrentRequests">;

/** These keep the metadata of a call below the 8 KiB that gRPC servers accept. */
const MAX_ADDRESSEES = 100;
const MAX_ADDRESSEE_BYTES = 4_096;

/** The services of one stage, as registered in the replicated state, or its built-in step. */
export class ServicePool implements StageServices {
  readonly #balancer: LoadBalancer;
  #services: readonly PooledService[] = [];
  #registrations: ReadonlySet<string> = new Set();
  #stage: Stage;
  #settings: ServiceSettings;
  #step: StepService | undefined;
  readonly #changes = new ChangeDetector();

  /** Call `update` before the first use. */
  constructor(stage: Stage, private readonly options: ServicePoolOptions) {
    this.#stage = stage;
    this.#settings = new ServiceSettings(stage, options.access, options.clock);
    this.#balancer = new LoadBalancer(options.rng);
  }

  get stage(): Stage {
    return this.#stage;
  }

  get name(): string {
    return this.#stage.selector.serviceName || this.#stage.id;
  }

  /** Whether the last call to one of the services has failed. */
  get hasFailed(): boolean {
    return this.#services.some(({ calls }) => calls.hasFailed);
  }

  /** Undefined unless the stage has a built-in step. */
  get notices(): StageNotices | undefined {
    return this.#step?.notices;
  }

  get step(): StepService | undefined {
    return this.#step;
  }

  /** Whether the choice depends on the key of the record. */
  get isKeyed(): boolean {
    return this.#stage.selector.loadBalance === "consistent_hash";
  }

  /** Finds the services of the stage. One that has just registered is called without backoff. */
  update(state: ReplicatedState, stage = this.#stage): void {
    if (!this.#changes.hasChanged(state.services) && stage === this.#stage) return;
    if (stage !== this.#stage) {
      this.#settings = new ServiceSettings(stage, this.options.access, this.options.clock);
    }
    const { selector: { serviceName: name, groupId, labels }, endpoint } = this.#stage = stage;
    this.#updateStep(stage);
    if (this.#step !== undefined) {
      this.#services = [createStepTarget(this.#step)];
      return;
    }
    if (endpoint !== undefined) {
      this.#services = [
        this.#createService({ serviceId: "", endpoint, weight: 1, maxConcurrentRequests: 0 }, []),
      ];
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
      if (!this.#registrations.has(registrationId)) this.options.channels.get(endpoint).reset();
    }
    this.#registrations = registrations;
    const byAddress = Map.groupBy(found, ({ addressHash }) => addressHash);
    this.#services = found.map((service) =>
      this.#createService(
        service,
        findAddressees(service, byAddress.get(service.addressHash) ?? []),
      )
    );
  }

  /** Chooses a service for a call. `key` is used by `consistent_hash` only. */
  choose(now: Millis, key: Uint8Array): StageService | Deferral {
    const spec = this.#step === undefined ? this.options.spec?.() : undefined;
    const reason = spec && whyRefused(spec, this.#stage.id);
    if (reason) return { kind: "unreachable", reason, failureKind: "setup", until: Infinity };
    if (this.#services.length === 0) return { kind: "no_service", until: Infinity };
    // Keys stay with their service while it backs off.
    const candidates = this.isKeyed
      ? this.#services
      : this.#services.filter((service) => canCall(service, now));
    const chosen = this.#balancer.choose(this.#stage.selector.loadBalance, candidates, key);
    if (chosen !== undefined && canCall(chosen, now)) return chosen.service;
    const states = (chosen === undefined ? this.#services : [chosen]).map(({ calls }) => calls);
    // Infinity if the services only wait for calls to end.
    const until = Math.min(...states.map(({ backoffUntil: at }) => at > now ? at : Infinity));
    const outage = states.every(({ outage }) => outage) ? states[0]?.outage : undefined;
    return outage === undefined ? { kind: "busy", until } : {
      kind: "unreachable",
      reason: outage.describe(this.name),
      failureKind: outage.failureKind,
      until,
    };
  }

  close(): void {
    this.#step?.close();
  }

  /** Keeps the step, and its connections, unless its options have changed. */
  #updateStep(stage: Stage): void {
    if (this.#step?.runs(stage)) return;
    this.#step?.close();
    this.#step = stage.builtin === "" ? undefined : new StepService(stage, this.options);
  }

  #createService(
    { serviceId, endpoint, weight, maxConcurrentRequests: maxCalls }: Instance,
    addressees: readonly string[],
  ): PooledService {
    const { channels, nextBatchId, limits: { callTimeoutMs: timeoutMs } } = this.options;
    const getChannel = () => channels.get(endpoint);
    return {
      name: serviceId,
      service: new GrpcStageService(
        serviceId,
        getChannel,
        this.#stage,
        { timeoutMs, nextBatchId, settings: this.#settings },
        addressees,
      ),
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

/** Any replica at the address may answer, as behind a load balancer. Empty if there are too many to name. */
function findAddressees({ endpoint }: Service, neighbours: readonly Service[]): readonly string[] {
  if (neighbours.length > MAX_ADDRESSEES) return [];
  const ids = neighbours.filter((it) => isSameAddress(it.endpoint, endpoint)).map((it) =>
    it.serviceId
  );
  return encodeURI(ids.join().toWellFormed()).length > MAX_ADDRESSEE_BYTES ? [] : ids;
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
