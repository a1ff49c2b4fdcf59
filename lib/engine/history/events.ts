import { HISTORY_LIMITS, type Millis } from "../../base/mod.ts";
import { getStagePauses, type Pipeline } from "../../cluster/state/mod.ts";

export const EVENT_TYPES = [
  ...["created", "edited", "enabled", "disabled", "paused", "resumed"] as const,
  ...["blocked", "unblocked", "node_started", "node_stopped"] as const,
] as const;

type EventType = typeof EVENT_TYPES[number];

export type HistoryEvent = {
  readonly type: EventType;
  /** Wall-clock time. */
  readonly at: Millis;
  /** 0 for a change of the replicated state, which all nodes see. */
  readonly nodeId: number;
  /** Tells such changes of one type and stage apart: the version, or the start of the pause. */
  readonly key: number;
  readonly stageId: string;
  readonly message: string;
};

/** What events are derived from. */
export type KnownPipeline = {
  readonly createdAt: Millis;
  readonly revision: number;
  readonly version: number;
  readonly isEnabled: boolean;
  readonly pauses: readonly (readonly [stageId: string, since: Millis])[];
};

export function eventOf(type: EventType, at: Millis, rest: Partial<HistoryEvent>): HistoryEvent {
  const { nodeId = 0, key = 0, stageId = "", message = "" } = rest;
  const { messageLength } = HISTORY_LIMITS;
  // A slice would keep the whole message in memory.
  const short = message.length <= messageLength
    ? message
    : [...message.slice(0, messageLength - 1).toWellFormed(), "…"].join("");
  return { type, at: Math.round(at), nodeId, key, stageId, message: short };
}

export function toKnown(pipeline: Pipeline): KnownPipeline {
  const { createdAt, modifiedRevision: revision, version, spec } = pipeline;
  const paused = Array.from(getStagePauses(pipeline), ([id, { since }]) => [id, since] as const);
  return { createdAt, revision, version, isEnabled: spec.enabled, pauses: paused };
}

/** The changes since `known`, which is undefined at first sight. */
export function findChanges(
  known: KnownPipeline | undefined,
  pipeline: Pipeline,
  now: Millis,
): HistoryEvent[] {
  const { createdAt, updatedAt, version, spec: { enabled } } = pipeline;
  const pauses = getStagePauses(pipeline);
  const events = known === undefined ? [eventOf("created", createdAt, {})] : [];
  if (known !== undefined && version !== known.version) {
    const change = { key: version, message: `version ${version}` };
    const isSwitched = enabled !== known.isEnabled;
    if (isSwitched) events.push(eventOf(enabled ? "enabled" : "disabled", updatedAt, change));
    const isEdited = !isSwitched || version !== known.version + 1;
    if (isEdited) events.push(eventOf("edited", updatedAt, change));
  }
  const before = new Map(known?.pauses);
  for (const [stageId, key] of before) {
    const since = pauses.get(stageId)?.since;
    if (since !== key) events.push(eventOf("resumed", since ?? now, { stageId, key }));
  }
  for (const [stageId, { since: key, reason: message }] of pauses) {
    if (before.get(stageId) !== key) events.push(eventOf("paused", key, { stageId, key, message }));
  }
  return events;
}

/** A full list drops the oldest event of the most frequent type, so a flapping stage hides no edit. */
export function addEvent(events: HistoryEvent[], event: HistoryEvent): void {
  if (events.push(event) <= HISTORY_LIMITS.events) return;
  const [oldest = event] = Map.groupBy(events, ({ type }) => type).values()
    .reduce((a, b) => b.length > a.length ? b : a);
  events.splice(events.indexOf(oldest), 1);
}
