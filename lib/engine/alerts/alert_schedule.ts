/** Decides when the start and the end of a problem are announced. Times are arguments. */
import { ALERT_LIMITS, type Millis, type Problem } from "../../base/mod.ts";
import { type Alert, alertIdOf } from "../../cluster/state/mod.ts";

export type Observation = {
  readonly problems: readonly Problem[];
  /** The alerts that are stored, by id. */
  readonly open: ReadonlyMap<string, Alert>;
  /** Holds back the end of a problem that was last listed at this wall-clock time. */
  readonly isEndUnproven?: (problem: Problem, seenAt: Millis) => boolean;
  readonly monotonic: Millis;
  readonly wall: Millis;
};

export type DueAlerts = { readonly started: readonly Alert[]; readonly ended: readonly Alert[] };

type Track = {
  problem: Problem;
  /** Rises while the problem is present, and falls at half that rate, so a flapping one adds up. */
  lastedMs: Millis;
  seenAt: Millis;
  /** For how long it must be gone before its end is announced. */
  holdMs: Millis;
  wasOpen: boolean;
};

/** A change, and the time until it is due; negative if it is overdue. */
type Candidate = readonly [alert: Alert, dueInMs: Millis];

export class AlertSchedule {
  readonly #tracks = new Map<string, Track>();
  #observedAt: Millis | undefined;

  constructor(private readonly afterMs: Millis) {}

  /** A change is returned again until `open` reflects it. */
  observe(observation: Observation): DueAlerts {
    const { open, monotonic: now } = observation;
    const present = this.#track(observation);
    const starts: Candidate[] = [];
    const ends: Candidate[] = [];
    for (const [id, track] of this.#tracks) {
      const { problem, lastedMs, seenAt, holdMs } = track;
      const alert = open.get(id);
      const isGone = alert?.isSent && !present.has(id) &&
        !observation.isEndUnproven?.(problem, observation.wall - (now - seenAt));
      if (isGone) ends.push([alert, seenAt + holdMs - now]);
      if (alert === undefined && (present.has(id) || lastedMs >= this.afterMs)) {
        const since = problem.since ?? observation.wall - lastedMs;
        starts.push([
          { id, problem: { ...problem, since }, isSent: false },
          this.afterMs - lastedMs,
        ]);
      }
    }
    const room = Math.max(0, ALERT_LIMITS.open - open.size);
    if (this.#isGathering([...starts, ...ends])) return { started: [], ended: [] };
    return { started: findDue(starts).slice(0, room), ended: findDue(ends) };
  }

  /** Returns the ids of the problems that are present. */
  #track({ problems, open, monotonic: now, wall }: Observation): ReadonlySet<string> {
    const isFirst = this.#observedAt === undefined;
    const observedAt = this.#observedAt ?? now;
    this.#observedAt = now;
    const present = new Map(problems.map((it) => [alertIdOf(it), it]));
    const absentNodes = problems.filter((it) => it.code === "node_absent").map((it) => it.nodeId);
    for (const { id, problem } of open.values()) {
      // The problems of an absent node are unknown, so they do not end.
      const isUnknown = problem.pipelineId === undefined && absentNodes.includes(problem.nodeId);
      if (isUnknown && !present.has(id)) present.set(id, problem);
      if (!this.#tracks.has(id)) this.#add(id, problem, now, 0);
    }
    for (const [id, track] of this.#tracks) {
      const hasLasted = present.has(id) && track.seenAt === observedAt;
      this.#age(track, open.has(id), hasLasted, now - observedAt);
      const isForgotten = now - track.seenAt > 2 * ALERT_LIMITS.holdFactor * this.afterMs;
      const isBlank = track.lastedMs === 0 && track.holdMs === this.afterMs;
      if (!open.has(id) && !present.has(id) && (isBlank || isForgotten)) this.#tracks.delete(id);
    }
    for (const [id, problem] of present) {
      // A new leader continues the time of its predecessor. Its last contact with a node says nothing.
      const { since = wall, pipelineId } = problem;
      const lastedMs = isFirst && pipelineId !== undefined ? wall - since : 0;
      const track = this.#tracks.get(id) ?? this.#add(id, problem, now, lastedMs);
      track.problem = problem;
      track.seenAt = now;
    }
    return new Set(present.keys());
  }

  #add(id: string, problem: Problem, seenAt: Millis, ageMs: Millis): Track {
    const lastedMs = Math.min(Math.max(0, ageMs), this.afterMs);
    const track = { problem, lastedMs, seenAt, holdMs: this.afterMs, wasOpen: false };
    this.#tracks.set(id, track);
    return track;
  }

  #age(track: Track, isOpen: boolean, hasLasted: boolean, elapsedMs: Millis): void {
    if (track.wasOpen && !isOpen) {
      track.holdMs = Math.min(4 * track.holdMs, ALERT_LIMITS.holdFactor * this.afterMs);
    }
    track.wasOpen = isOpen;
    if (isOpen) track.lastedMs = 0;
    else if (hasLasted || track.lastedMs >= this.afterMs) track.lastedMs += elapsedMs;
    else track.lastedMs = Math.max(0, track.lastedMs - elapsedMs / 2);
  }

  /** A change waits for others that are due up to half of `afterMs` later, so that one outage is one message. */
  #isGathering(candidates: readonly Candidate[]): boolean {
    const firstMs = candidates.reduce((min, [, dueInMs]) => Math.min(min, dueInMs), Infinity);
    const limitMs = firstMs + this.afterMs / 2;
    return candidates.some(([, dueInMs]) => dueInMs > 0 && dueInMs <= limitMs);
  }
}

function findDue(candidates: readonly Candidate[]): Alert[] {
  return candidates.flatMap(([alert, dueInMs]) => dueInMs <= 0 ? alert : []);
}
