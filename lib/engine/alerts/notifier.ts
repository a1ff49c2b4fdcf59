import {
  ALERT_LIMITS,
  ConveyorError,
  messageOf,
  type Millis,
  type NodeId,
  type Problem,
} from "../../base/mod.ts";
import type { LogEnv } from "../../base/telemetry/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { Config } from "../../base/config/mod.ts";
import { describeNoMajority } from "../problems/node_problems.ts";
import { AlertChannel } from "./alert_channel.ts";
import { toAnnounced } from "./alert_message.ts";
import { AlertReceiver } from "./alert_receiver.ts";
import { alertsInMemory, type AlertStore, replicatedAlerts } from "./alert_store.ts";
import { type CallContext, callReceiver } from "./call_receiver.ts";
import { FailedCalls } from "./failed_calls.ts";
import { isEndUnproven } from "./unproven_ends.ts";

export type NotifierOptions = LogEnv & Config["alerts"] & Pick<CallContext, "fetch"> & {
  readonly nodeId: NodeId;
};

/** What a node has once it is a member of a cluster. */
export type Membership = {
  readonly plane: Pick<
    ControlPlane,
    "localState" | "leadership" | "versionGate" | "read" | "propose"
  >;
  readonly clusterId: string;
  /** Undefined while the node recovers its records. */
  readonly listProblems?: () => Promise<readonly Problem[]>;
};

/** The leader announces the problems of the cluster. Any node announces that it has no majority. */
export class Notifier {
  readonly #stopping = new AbortController();
  readonly #startedAt: Millis;
  readonly #context: CallContext;
  readonly #failures: FailedCalls;
  /** Undefined without `alerts.url`. */
  readonly #own: AlertChannel | undefined;
  /** Only while this node is the leader. */
  #cluster: AlertChannel | undefined;
  #membership: Membership | undefined;
  #isLeading = false;
  #beatAt = -Infinity;

  constructor(private readonly options: NotifierOptions) {
    const { clock, timers, fetch } = options;
    this.#startedAt = clock.monotonic();
    this.#context = { timers, fetch, stopping: this.#stopping.signal };
    this.#failures = new FailedCalls(options);
    this.#own = this.#openChannel(alertsInMemory());
    if ((options.url ?? options.heartbeatUrl) !== undefined) void this.#run();
  }

  get problems(): Problem[] {
    return this.#failures.problems;
  }

  attach(membership: Membership): void {
    this.#membership = membership;
  }

  stop(): void {
    this.#stopping.abort();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      await this.#check().catch((error: unknown) => {
        // The leader has changed, or the node is stopping.
        if (error instanceof ConveyorError || signal.aborted) return;
        this.options.logger.error("cannot check for alerts; retrying", { error: messageOf(error) });
      });
      await sleep(this.options.timers, this.#pauseMs, signal).catch(() => {});
    }
  }

  get #pauseMs(): Millis {
    const { afterMs } = this.options;
    const pipelineCount = this.#membership?.plane.localState.pipelines.size ?? 0;
    const { checksPerAfter, checkMs: { min, max }, checkMsPerPipeline } = ALERT_LIMITS;
    const scaledMs = Math.min(pipelineCount * checkMsPerPipeline, afterMs / 3);
    return Math.max(min, Math.min(max, afterMs / checksPerAfter), scaledMs);
  }

  #openChannel(store: AlertStore): AlertChannel | undefined {
    const { url } = this.options;
    if (url === undefined) return undefined;
    const receiver = new AlertReceiver({ ...this.options, url }, this.#context);
    return new AlertChannel({ ...this.options, store, receiver, failures: this.#failures });
  }

  async #check(): Promise<void> {
    const { nodeId, clock } = this.options;
    const { plane, listProblems, clusterId = "" } = this.#membership ?? {};
    const leader = plane?.leadership.leader;
    if (leader !== nodeId && this.#isLeading) {
      this.#isLeading = false;
      this.#cluster = undefined;
      this.#failures.clear();
    }
    this.#failures.forgetObsolete();
    const isStarting = clock.monotonic() - this.#startedAt < ALERT_LIMITS.startMs;
    const own = leader === undefined && !isStarting ? [describeNoMajority(nodeId)] : [];
    await this.#own?.announce(clusterId, own.map(toAnnounced));
    if (plane === undefined || listProblems === undefined) return;
    if (leader !== nodeId || !plane.versionGate.isOpen) return;
    this.#isLeading = true;
    this.#cluster ??= this.#openChannel(replicatedAlerts(plane));
    await this.#cluster?.announce(
      clusterId,
      (await listProblems()).filter(isAnnounced).map(toAnnounced),
      (problem, seenAt) => isEndUnproven(plane.localState, problem, seenAt, clock.wall()),
    );
    await this.#beat();
  }

  /** The heartbeat also stops while `alerts.url` cannot be reached, since nothing else could report that. */
  async #beat(): Promise<void> {
    const { heartbeatUrl, clock, afterMs } = this.options;
    if (heartbeatUrl === undefined || this.#failures.has("unreachable")) return;
    if (clock.monotonic() - this.#beatAt < afterMs) return;
    this.#beatAt = clock.monotonic();
    const failure = await callReceiver(heartbeatUrl, undefined, this.#context);
    if (failure === undefined) this.#failures.delete("heartbeat");
    else this.#failures.add("heartbeat", failure.reason);
  }
}

function isAnnounced({ effect, code, key }: Problem): boolean {
  return effect !== "advice" && !(code === "alerts_failing" && key === "alerts.url");
}
