import { backoffPause, type Millis, type Revision, SIDECAR_LIMITS } from "../../../base/mod.ts";
import { isSameAssignment, type PipelineAssignment, takeFitting } from "../../state/mod.ts";

type Sent = {
  readonly version: Revision;
  readonly assignment: PipelineAssignment;
  readonly count: number;
  readonly nextAt: Millis;
};

export type RepeatPolicy = {
  /** Repetitions without a pause. */
  readonly promptRepeats: number;
  /** Doubles with every repetition. */
  readonly firstPauseMs: Millis;
};

/**
 * When to repeat assignments that a sidecar does not confirm. Some sidecars stop their work, and their
 * heartbeats, until they have applied an assignment, so an unchanged one is repeated less and less.
 */
export class RepeatSchedule {
  /** By registration id, then by pipeline. */
  readonly #sent = new Map<string, Map<string, Sent>>();

  /**
   * Returns the assignments that are due at `now` and fit in a response, and schedules the next time.
   * `toSent` returns the part of an assignment that the sidecar is sent.
   */
  takeDue(
    registrationId: string,
    unconfirmed: readonly PipelineAssignment[],
    toSent: (assignment: PipelineAssignment) => PipelineAssignment,
    policy: RepeatPolicy,
    now: Millis,
  ): PipelineAssignment[] {
    const before = this.#sent.get(registrationId);
    const after = new Map<string, Sent>();
    const due = new Map<string, Pick<Sent, "version" | "count">>();
    const assignments: PipelineAssignment[] = [];
    for (const assignment of unconfirmed) {
      const { pipelineId, version } = assignment;
      const sent = before?.get(pipelineId);
      const isUnchanged = sent !== undefined &&
        (sent.version === version || isSameAssignment(sent.assignment, toSent(assignment)));
      if (isUnchanged) after.set(pipelineId, { ...sent, version });
      if (isUnchanged && sent.nextAt > now) continue;
      due.set(pipelineId, { version, count: isUnchanged ? sent.count + 1 : 1 });
      assignments.push(toSent(assignment));
    }
    const fitting = takeFitting(assignments);
    for (const assignment of fitting) {
      const { version, count } = due.get(assignment.pipelineId)!;
      const nextAt = now + pauseAfter(count, policy);
      after.set(assignment.pipelineId, { version, assignment, count, nextAt });
    }
    if (after.size === 0) this.#sent.delete(registrationId);
    else this.#sent.set(registrationId, after);
    return fitting;
  }

  delete(registrationId: string): void {
    this.#sent.delete(registrationId);
  }
}

function pauseAfter(count: number, { promptRepeats, firstPauseMs }: RepeatPolicy): Millis {
  if (count <= promptRepeats) return 0;
  const backoff = { initial: firstPauseMs, max: SIDECAR_LIMITS.repeatPauseMaxMs };
  return backoffPause(backoff, count - promptRepeats);
}
