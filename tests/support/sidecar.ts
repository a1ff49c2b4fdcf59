// A sidecar that registers, sends heartbeats, watches its assignments, applies and confirms them. If a
// node fails it continues with the next one.

import type { ClientReadableStream } from "@grpc/grpc-js";
import { Metadata } from "@grpc/grpc-js";
import type { PlannedSidecar } from "../../lib/cluster/state/sidecars/assignment_planner.ts";
import type { StageTarget } from "../../lib/cluster/state/mod.ts";
import type { PipelineAssignment__Output } from "../../proto/gen/conveyor_etl/sidecar/PipelineAssignment.ts";
import type { PipelineAssignmentEvent__Output } from "../../proto/gen/conveyor_etl/sidecar/PipelineAssignmentEvent.ts";
import { NodeClient } from "./node_client.ts";
import { PROTOS } from "./nodes.ts";
import { sleep, withTimeout } from "./until.ts";

const { Heartbeat, RegisterSidecar, DeregisterSidecar, WatchPipelineAssignments } = PROTOS.sidecars;

const HEARTBEAT_EVERY_MS = 300;
const DEADLINE_MS = 2_000;

const WIRE_TYPES = {
  source: "SERVICE_TYPE_SOURCE",
  transform: "SERVICE_TYPE_TRANSFORM",
  sink: "SERVICE_TYPE_SINK",
} as const;

/** The stages that a sidecar runs of one pipeline. */
export type RunningPipeline = {
  readonly version: number;
  readonly isLocalComplete: boolean;
  /** Targets by stage. */
  readonly targets: ReadonlyMap<string, StageTarget>;
};

export type SidecarOptions = {
  readonly spec: PlannedSidecar;
  /** gRPC addresses of the nodes. */
  readonly nodes: readonly string[];
  readonly onAcknowledged?: () => void;
};

export class TestSidecar {
  readonly spec: PlannedSidecar;
  readonly running = new Map<string, RunningPipeline>();
  /** Whether the last heartbeat was acknowledged without new commands. */
  isSettled = false;
  /** Number of applied assignments and revocations. */
  appliedCount = 0;
  readonly #clients: readonly NodeClient[];
  readonly #onAcknowledged: () => void;
  #nodeIndex = 0;
  #isStopped = false;
  #isRegistered = false;
  #watch: ClientReadableStream<PipelineAssignmentEvent__Output> | undefined;
  #watching: Promise<void> = Promise.resolve();
  readonly #heartbeatLoop: Promise<void>;

  constructor({ spec, nodes, onAcknowledged = () => {} }: SidecarOptions) {
    this.spec = spec;
    this.#clients = nodes.map((address) => new NodeClient(address));
    this.#onAcknowledged = onAcknowledged;
    this.#heartbeatLoop = this.#run();
  }

  get #client(): NodeClient {
    return this.#clients[this.#nodeIndex % this.#clients.length]!;
  }

  /** Stops without deregistration. */
  async crash(): Promise<void> {
    this.#isStopped = true;
    this.#watch?.cancel();
    for (const client of this.#clients) client.cancelCalls();
    await withTimeout("a sidecar stops", Promise.all([this.#heartbeatLoop, this.#watching]));
    for (const client of this.#clients) client.close();
  }

  /** Deregisters and stops. Returns false if the outcome is unknown. */
  async deregister(): Promise<boolean> {
    const request = { sidecar_id: this.spec.sidecarId };
    this.#isStopped = true;
    await withTimeout("a sidecar's last heartbeat", this.#heartbeatLoop);
    const answer = await this.#client.tryCall(DeregisterSidecar, request, {
      deadlineMs: DEADLINE_MS,
    });
    await this.crash();
    return answer.type === "done";
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      if (!this.#isRegistered) await this.#register();
      else await this.#sendHeartbeat();
      await sleep(HEARTBEAT_EVERY_MS);
    }
  }

  async #register(): Promise<void> {
    const { sidecarId, endpoint, localServices } = this.spec;
    const answer = await this.#client.tryCall(RegisterSidecar, {
      sidecar_id: sidecarId,
      pod_name: `${sidecarId}-pod`,
      namespace: "default",
      sidecar_endpoint: endpoint,
      local_services: localServices.map(({ serviceName, serviceType, endpoint }) => ({
        service_name: serviceName,
        service_type: WIRE_TYPES[serviceType],
        local_endpoint: endpoint,
      })),
    }, { deadlineMs: DEADLINE_MS });
    if (answer.type !== "done") return void this.#nodeIndex++;
    this.#isRegistered = true;
    this.running.clear();
    for (const assignment of answer.value.initial_assignments) this.#apply(assignment);
    this.#openWatch();
  }

  async #sendHeartbeat(): Promise<void> {
    const applied = Object.fromEntries(
      [...this.running].map(([pipeline, { version }]) => [pipeline, version]),
    );
    const request = { sidecar_id: this.spec.sidecarId, applied };
    const answer = await this.#client.tryCall(Heartbeat, request, { deadlineMs: DEADLINE_MS });
    if (answer.type !== "done") {
      this.isSettled = false;
      return void this.#nodeIndex++;
    }
    const { acknowledged, commands } = answer.value;
    this.#isRegistered = acknowledged;
    this.isSettled = acknowledged && commands.length === 0;
    if (acknowledged) this.#onAcknowledged();
    for (const { assign, revoke } of commands) {
      if (assign) this.#apply(assign);
      if (revoke) this.#revoke(revoke.pipeline_id);
    }
  }

  /** Watches the assignments, and reopens the stream with the current node when it ends. */
  #openWatch(): void {
    if (this.#watch !== undefined || this.#isStopped) return;
    const { path, requestSerialize, responseDeserialize } = WatchPipelineAssignments;
    const stream = this.#client.channel.makeServerStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      { sidecar_id: this.spec.sidecarId },
      new Metadata(),
    );
    this.#watch = stream;
    this.#watching = new Promise((resolve) => {
      stream.on("data", (event: PipelineAssignmentEvent__Output) => this.#onEvent(event));
      stream.on("error", () => {});
      stream.on("status", () => {
        this.#watch = undefined;
        if (!this.#isStopped) setTimeout(() => this.#openWatch(), HEARTBEAT_EVERY_MS);
        resolve();
      });
    });
  }

  #onEvent({ event_type, assignment }: PipelineAssignmentEvent__Output): void {
    if (assignment === null || this.#isStopped) return;
    if (event_type === "EVENT_TYPE_REVOKED") this.#revoke(assignment.pipeline_id);
    else this.#apply(assignment);
  }

  #revoke(pipelineId: string): void {
    if (this.running.delete(pipelineId)) this.appliedCount++;
  }

  /** Ignores assignments that are older than the current one. */
  #apply(assignment: PipelineAssignment__Output): void {
    const version = Number(assignment.version);
    if (version <= (this.running.get(assignment.pipeline_id)?.version ?? 0)) return;
    const targets = assignment.stages.map((stage): [string, StageTarget] => {
      if (stage.remote_sidecar) {
        const { sidecar_id: sidecarId, endpoint } = stage.remote_sidecar;
        return [stage.stage_id, { type: "remote", sidecarId, endpoint }];
      }
      return [stage.stage_id, { type: "local", endpoint: stage.local_endpoint ?? "" }];
    });
    this.appliedCount++;
    this.running.set(assignment.pipeline_id, {
      version,
      isLocalComplete: assignment.is_local_complete,
      targets: new Map(targets),
    });
  }
}
