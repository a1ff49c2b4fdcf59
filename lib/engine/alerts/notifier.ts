import {
  ALERT_LIMITS,
  type Clock,
  ConveyorError,
  createProblem,
  messageOf,
  type Millis,
  type NodeId,
  type Problem,
  type Timers,
} from "../../base/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { describeNoMajority } from "../problems/node_problems.ts";
import { type AlertMessage, createAlertMessage, toAnnounced } from "./alert_message.ts";
import { AlertSchedule } from "./alert_schedule.ts";
import { alertsInMemory, type AlertStore, replicatedAlerts } from "./alert_store.ts";
import { callReceiver } from "./call_receiver.ts";
import { isEndUnproven } from "./unproven_ends.ts";

export type NotifierOptions = {
  readonly url: string | undefined;
  readonly heartbeatUrl: string | undefined;
  readonly afterMs: Millis;
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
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

type Setting = "alerts.url" | "alerts.heartbeat_url";

type Channel = { readonly schedule: AlertSchedule; readonly store: AlertStore };

/** The leader announces the problems of the cluster. Any node announces that it has no majority. */
export class Notifier {
  readonly #stopping = new AbortController();
  readonly #startedAt: Millis;
  readonly #own: Channel;
  #membership: Membership | undefined;
  /** Only while this node is the leader. */
  #cluster: Channel | undefined;
  /** The failure of the latest request, by setting. */
  readonly #failures = new Map<Setting, Problem>();
  #sentAt = -Infinity;
  #beatAt = -Infinity;

  constructor(private readonly options: NotifierOptions) {
    this.#startedAt = options.clock.monotonic();
    this.#own = { schedule: new AlertSchedule(options.afterMs), store: alertsInMemory() };
    if ((options.url ?? options.heartbeatUrl) !== undefined) void this.#run();
  }

  get problems(): Problem[] {
    return [...this.#failures.values()];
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

  async #check(): Promise<void> {
    const { nodeId, url, afterMs, clock } = this.options;
    const { plane, listProblems } = this.#membership ?? {};
    const leader = plane?.leadership.leader;
    if (leader !== nodeId && this.#cluster !== undefined) {
      this.#cluster = undefined;
      this.#failures.clear();
    }
    const isStarting = clock.monotonic() - this.#startedAt < ALERT_LIMITS.startMs;
    const lacksMajority = leader === undefined && !isStarting;
    await this.#announce(this.#own, lacksMajority ? [describeNoMajority(nodeId)] : []);
    if (plane === undefined || listProblems === undefined) return;
    if (leader !== nodeId || !plane.versionGate.isOpen) return;
    this.#cluster ??= { schedule: new AlertSchedule(afterMs), store: replicatedAlerts(plane) };
    if (url !== undefined) {
      await this.#announce(this.#cluster, (await listProblems()).filter(isAnnounced));
    }
    await this.#beat();
  }

  /** A start is stored before it is sent, so that it outlasts a failing receiver and this leader. */
  async #announce({ schedule, store }: Channel, problems: readonly Problem[]): Promise<void> {
    const { url, clock, afterMs, nodeId: node } = this.options;
    const { plane, clusterId: cluster = "" } = this.#membership ?? {};
    if (url === undefined) return;
    const open = await store.read();
    const monotonic = clock.monotonic();
    const wall = clock.wall();
    const due = schedule.observe({
      problems: problems.map(toAnnounced),
      open,
      monotonic,
      wall,
      isEndUnproven: (problem, seenAt) =>
        plane !== undefined && isEndUnproven(plane.localState, problem, seenAt, wall),
    });
    await store.update(due.started, []);
    const unsent = [...open.values().filter((it) => !it.isSent), ...due.started];
    if (unsent.length + due.ended.length === 0 || monotonic - this.#sentAt < afterMs / 2) return;
    this.#sentAt = monotonic;
    const message = createAlertMessage(
      { cluster, node },
      unsent.map((it) => it.problem),
      due.ended.map((it) => it.problem),
    );
    if (!await this.#call("alerts.url", url, message)) return;
    await store.update(unsent.map((it) => ({ ...it, isSent: true })), due.ended.map((it) => it.id));
  }

  /** The heartbeat also stops while alerts fail, since nothing else could report that. */
  async #beat(): Promise<void> {
    const { heartbeatUrl, clock, afterMs } = this.options;
    // A message that has failed is obsolete once it is no longer retried.
    if (clock.monotonic() - this.#sentAt > 2 * afterMs + ALERT_LIMITS.requestMs) {
      this.#failures.delete("alerts.url");
    }
    if (heartbeatUrl === undefined || this.#failures.has("alerts.url")) return;
    if (clock.monotonic() - this.#beatAt < afterMs) return;
    this.#beatAt = clock.monotonic();
    await this.#call("alerts.heartbeat_url", heartbeatUrl, undefined);
  }

  async #call(key: Setting, url: string, message: AlertMessage | undefined): Promise<boolean> {
    const { timers, clock, logger } = this.options;
    const { signal } = this.#stopping;
    signal.throwIfAborted();
    const failure = await callReceiver(url, message, timers, signal);
    if (failure === undefined) {
      this.#failures.delete(key);
      return true;
    }
    signal.throwIfAborted();
    const before = this.#failures.get(key);
    const text = `cannot call ${key}: ${failure}`;
    if (before === undefined) logger.warn(`${text}; retrying`);
    const since = before?.since ?? clock.wall();
    this.#failures.set(key, createProblem("alerts_failing", { key, since, text }));
    return false;
  }
}

function isAnnounced({ effect, code, key }: Problem): boolean {
  return effect !== "advice" && !(code === "alerts_failing" && key === "alerts.url");
}
