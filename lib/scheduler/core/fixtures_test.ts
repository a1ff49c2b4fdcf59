import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { JOB_DEFAULTS, type JobSettings, type JobTraits } from "../../model/job/mod.ts";
import {
  type AttemptEnding,
  type Command,
  decodeCommand,
  EMPTY_REPORT,
  encodeCommand,
  type Job,
  type Outcome,
  ReplicatedState,
  type Run,
} from "../../cluster/state/mod.ts";
import { FULL_PIPELINE } from "../../cluster/state/fixtures_test.ts";
import { findJobProblems, findNextRun, findOutlook } from "./mod.ts";

export const MINUTE = 60_000;
/** A midnight in UTC. */
export const START = Date.parse("2027-01-01T00:00:00Z");
export const EACH_MINUTE = { cron: "* * * * *", timeZone: "UTC" };

export function after(...ids: string[]): JobSettings["after"] {
  return ids.map((jobId) => ({ jobId, allowsDeadLetters: false }));
}

/** A replicated state with a clock, and a leader that acts when it is told to. */
export class Jobs {
  readonly state = new ReplicatedState();
  now = START + 1_000;

  constructor() {
    this.apply({ type: "raise_feature_version", version: 9 });
  }

  try(command: Command): Outcome {
    const stamped = decodeCommand(encodeCommand({ at: this.now, command }));
    return this.state.apply(stamped, this.state.revision + 1).outcome;
  }

  apply(command: Command): void {
    const outcome = this.try(command);
    assert.ok(outcome.ok, outcome.ok ? "" : outcome.message);
  }

  toPut(id: string, settings: Partial<JobSettings> = {}, traits: Partial<JobTraits> = {}): Command {
    const spec = {
      pipeline: { ...FULL_PIPELINE, id, enabled: true, nodeId: 0 },
      settings: { ...JOB_DEFAULTS, schedule: EACH_MINUTE, retries: 0, ...settings },
      traits: {
        continues: false,
        usesPeriod: false,
        replaces: false,
        isRepeatable: true,
        ...traits,
      },
    };
    return { type: "put_job", spec, expectedVersion: undefined };
  }

  put(...args: Parameters<Jobs["toPut"]>): void {
    this.apply(this.toPut(...args));
  }

  get(id: string): Job {
    return this.state.jobs.get(id) as Job;
  }

  /** Sets the clock to just after a minute of the first day. */
  at(minute: number): this {
    this.now = START + minute * MINUTE + 1_000;
    return this;
  }

  /** Opens the run that is due. */
  open(id: string): Run | undefined {
    const command = findNextRun(this.get(id), this.state.jobs, this.now);
    if (command !== undefined) this.apply(command);
    return command && this.get(id).current;
  }

  start(jobId: string, node = 1): { jobId: string; attemptId: string } {
    const { version, current } = this.get(jobId);
    const { number, attempts } = current as Run;
    const key = { jobId, attemptId: `a${this.state.revision}` };
    this.apply({
      type: "start_attempt",
      ...key,
      version,
      number,
      attempts,
      nodeId: nodeId(node),
      leaseMs: 1_000,
    });
    return key;
  }

  end(jobId: string, ending: AttemptEnding, mayHaveWritten = true): void {
    const attemptId = this.get(jobId).current?.attempt?.id ?? this.start(jobId).attemptId;
    const report = { ...EMPTY_REPORT, cause: "the cause" };
    this.apply({
      type: "end_attempt",
      jobId,
      attemptId,
      ending,
      mayHaveWritten,
      report,
      upload: undefined,
      isKeptOnNode: false,
      removedLetters: [],
    });
  }

  /** Runs what is due, which must be something. */
  run(jobId: string, ending: AttemptEnding = "succeeded"): Run {
    const run = this.open(jobId);
    assert.ok(run, `no run of ${jobId} is due`);
    const key = this.start(jobId);
    if (ending === "dead_letters") {
      this.apply({ type: "add_job_letters", ...key, letterCount: 0, lines: ["{}"] });
    }
    this.end(jobId, ending);
    return run;
  }

  waitsFor(id: string): string | undefined {
    return findOutlook(this.get(id), this.state.jobs, this.now).waitsFor;
  }

  problems(id: string): string[] {
    return findJobProblems(this.get(id), this.state.jobs, this.now).map(({ code }) => code);
  }
}
