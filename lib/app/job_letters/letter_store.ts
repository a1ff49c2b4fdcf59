/** Presents the dead letters of jobs as a record store does. The position of each is its number. */
import { SEARCH_LIMITS, type Timing } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { encodeRecordId } from "../../model/record/mod.ts";
import { type Job, jobIdOf, type JobLetter } from "../../cluster/state/mod.ts";
import type {
  DeadLetterCount,
  DeadLetterQuery,
  StoredDeadLetter,
} from "../../cluster/storage/mod.ts";
import { encodeDeadLetterInfo, withRecordId } from "../../engine/mod.ts";
import { readFailure, readLine } from "../rejects/mod.ts";
import { lettersByStage } from "./letter_index.ts";

/** Reads the jobs as they were at one time. */
export class JobLetterStore {
  readonly #jobs: ReadonlyMap<string, Job>;
  #sliceEnd: number;

  constructor(jobs: readonly Job[], private readonly timing: Timing) {
    this.#jobs = new Map(jobs.map((job) => [jobIdOf(job), job]));
    this.#sliceEnd = timing.clock.monotonic() + SEARCH_LIMITS.sliceMs;
  }

  deadLetterCounts(only?: string): DeadLetterCount[] {
    const ids = only === undefined ? [...this.#jobs.keys()] : [only];
    return ids.flatMap((pipelineId) =>
      this.#stagesOf(pipelineId)
        .map(([stageId, { length }]) => ({ pipelineId, stageId, count: length }))
    );
  }

  async listDeadLetters(query: DeadLetterQuery): Promise<StoredDeadLetter[]> {
    const { pipelineId, stageId: only, after = { stageId: "", position: 0 }, limit } = query;
    await this.#pause();
    const found: StoredDeadLetter[] = [];
    for (const [stageId, letters] of this.#stagesOf(pipelineId)) {
      if (stageId !== (only ?? stageId) || stageId < after.stageId) continue;
      const start = stageId === after.stageId ? countUpTo(letters, after.position) : 0;
      const part = letters.slice(start, start + limit - found.length);
      found.push(...part.map((letter) => toStored(pipelineId, letter)));
    }
    return found;
  }

  #stagesOf(jobId: string): ReturnType<typeof lettersByStage> {
    return lettersByStage(this.#jobs.get(jobId)?.letters ?? []);
  }

  /** No read waits for a disk, so a long scan would keep the node from its heartbeats. */
  async #pause(): Promise<void> {
    const { clock, timers } = this.timing;
    if (clock.monotonic() < this.#sliceEnd) return;
    await sleep(timers, 0);
    this.#sliceEnd = clock.monotonic() + SEARCH_LIMITS.sliceMs;
  }
}

/** Returns how many of the sorted letters have a number up to `number`. */
function countUpTo(letters: readonly JobLetter[], number: number): number {
  let low = 0;
  let high = letters.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (letters[middle]!.number <= number) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The ids of records repeat between runs, so the shown one is `JOB/0/NUMBER`. */
function toStored(jobId: string, { number, line }: JobLetter): StoredDeadLetter {
  const { stageId, ...failure } = readFailure(line);
  const read = readLine(line);
  const id = encodeRecordId(jobId, 0, BigInt(number));
  const origin = { sourceId: jobId, partition: 0, sequence: String(number) };
  return {
    pipelineId: jobId,
    stageId,
    position: number,
    info: encodeDeadLetterInfo({ ...failure, ...origin }),
    payload: typeof read === "string" ? undefined : withRecordId(read.record, id),
  };
}
