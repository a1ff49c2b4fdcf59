import { ALERT_LIMITS, type Millis, type Problem } from "../../base/mod.ts";
import { type Alert, alertIdOf } from "../../cluster/state/mod.ts";
import type { AlertReceiver } from "./alert_receiver.ts";
import { AlertSchedule, type Observation } from "./alert_schedule.ts";
import type { AlertStore } from "./alert_store.ts";
import type { FailedCalls } from "./failed_calls.ts";
import type { NodeParts } from "../node_parts.ts";

export type AlertChannelOptions = Pick<NodeParts, "nodeId" | "clock"> & {
  readonly afterMs: Millis;
  readonly store: AlertStore;
  readonly receiver: AlertReceiver;
  readonly failures: FailedCalls;
};

/** Announces the starts and ends of one list of problems. */
export class AlertChannel {
  readonly #schedule: AlertSchedule;
  /** When the receiver has refused the start of an alert, by id. Such starts get their own messages. */
  readonly #refusedAt = new Map<string, Millis>();
  #clusterId: string | undefined;
  #sentAt = -Infinity;
  #resentAt = -Infinity;

  constructor(private readonly options: AlertChannelOptions) {
    this.#schedule = new AlertSchedule(options.afterMs);
  }

  /** A start is stored before it is sent, so that it outlasts a failing receiver and this leader. */
  async announce(
    clusterId: string,
    problems: readonly Problem[],
    isEndUnproven: Observation["isEndUnproven"] = () => false,
  ): Promise<void> {
    const { store, receiver, clock, afterMs } = this.options;
    await this.#dropRefusedIfGone(problems);
    const open = await store.read();
    // The id is part of an incident's identity, and the cluster can form between a start and its end.
    const keepsId = open.size > 0 && receiver.format.perRequest !== undefined;
    if (!keepsId || this.#clusterId === undefined) this.#clusterId = clusterId;
    const monotonic = clock.monotonic();
    const wall = clock.wall();
    const due = this.#schedule.observe({ problems, open, monotonic, wall, isEndUnproven });
    await store.update(due.started, []);
    await this.#resend(open);
    if (monotonic - this.#sentAt < afterMs / 2) return;
    const unsent = [...open.values().filter((it) => !it.isSent), ...due.started];
    const fresh = unsent.filter(({ id }) => !this.#refusedAt.has(id));
    const retryBefore = monotonic - ALERT_LIMITS.refusedFactor * afterMs;
    const refused = unsent.filter(({ id }) => (this.#refusedAt.get(id) ?? Infinity) <= retryBefore);
    if (fresh.length + due.ended.length + refused.length === 0) return;
    this.#sentAt = monotonic;
    await this.#send(fresh.length + due.ended.length > 0 ? fresh : refused, due.ended);
  }

  /** The receiver has never heard of such a problem, so it needs no end. */
  async #dropRefusedIfGone(problems: readonly Problem[]): Promise<void> {
    if (this.#refusedAt.size === 0) return;
    const present = new Set(problems.map(alertIdOf));
    const gone = [...this.#refusedAt.keys()].filter((id) => !present.has(id));
    await this.options.store.update([], gone);
    for (const id of gone) this.#refusedAt.delete(id);
    this.options.failures.renew("refused");
  }

  async #resend(open: ReadonlyMap<string, Alert>): Promise<void> {
    const { receiver: { format: { resendMs } }, clock, afterMs, failures } = this.options;
    if (resendMs === undefined) return;
    const pauseMs = failures.has("unreachable") ? Math.min(resendMs, afterMs / 2) : resendMs;
    if (clock.monotonic() - this.#resentAt < pauseMs) return;
    this.#resentAt = clock.monotonic();
    await this.#send([...open.values().filter((it) => it.isSent)], []);
  }

  /** Stops at the first request that does not reach the receiver. */
  async #send(started: readonly Alert[], ended: readonly Alert[]): Promise<void> {
    const { nodeId, receiver, store, failures, clock } = this.options;
    const alerts = new Map([...started, ...ended].map((it) => [it.problem, it]));
    const alertsOf = (problems: readonly Problem[]) =>
      problems.flatMap((it) => alerts.get(it) ?? []);
    const parts = receiver.split({
      sender: { cluster: this.#clusterId ?? "", node: nodeId },
      started: started.map((it) => it.problem),
      ended: ended.map((it) => it.problem),
      wall: clock.wall(),
    });
    for (const part of parts) {
      const failure = await receiver.send(part);
      if (failure?.isRefusal === false) return failures.add("unreachable", failure.reason);
      failures.delete("unreachable");
      if (failure !== undefined) failures.add("refused", failure.reason);
      const starts = alertsOf(part.started).filter((it) => !it.isSent);
      for (const { id } of starts) {
        if (failure === undefined) this.#refusedAt.delete(id);
        else this.#refusedAt.set(id, clock.monotonic());
      }
      const sent = failure === undefined ? starts.map((it) => ({ ...it, isSent: true })) : [];
      await store.update(sent, alertsOf(part.ended).map((it) => it.id));
    }
  }
}
