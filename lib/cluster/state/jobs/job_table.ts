import { STATE_SIZES } from "../../../base/mod.ts";
import { countLetterBytes, type Job, jobIdOf } from "./job.ts";
import { estimateRunBytes } from "./run.ts";

export type ReadonlyJobTable = Omit<JobTable, "put" | "remove">;

export class JobTable {
  readonly #byId = new Map<string, { readonly job: Job; readonly bytes: number }>();
  #memoryBytes = 0;
  #changeCount = 0;

  get size(): number {
    return this.#byId.size;
  }

  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  /** Rises with each change of this table. It is not replicated. */
  get changeCount(): number {
    return this.#changeCount;
  }

  get(jobId: string): Job | undefined {
    return this.#byId.get(jobId)?.job;
  }

  /** The order differs between nodes. */
  values(): IteratorObject<Job> {
    return this.#byId.values().map(({ job }) => job);
  }

  /** Sorted by id. */
  toArray(): Job[] {
    return [...this.values()].sort((a, b) => jobIdOf(a) < jobIdOf(b) ? -1 : 1);
  }

  put(job: Job): void {
    const bytes = estimateBytes(job);
    this.#memoryBytes += bytes - (this.#byId.get(jobIdOf(job))?.bytes ?? 0);
    this.#byId.set(jobIdOf(job), { job, bytes });
    this.#changeCount++;
  }

  remove(jobId: string): void {
    this.#memoryBytes -= this.#byId.get(jobId)?.bytes ?? 0;
    this.#byId.delete(jobId);
    this.#changeCount++;
  }
}

function estimateBytes({ spec, history, letters, memory }: Job): number {
  const stageBytes = spec.pipeline.stages.length * STATE_SIZES.stage;
  const runBytes = history.reduce((sum, run) => sum + estimateRunBytes(run), 0);
  const directoryBytes = memory.chunks.reduce((sum, { length }) => sum + length, 0);
  return stageBytes + runBytes + countLetterBytes(letters) + directoryBytes;
}
