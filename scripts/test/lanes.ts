/** Runs jobs side by side, as far as the cores have time for them. */
import { cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

export type Lanes = {
  readonly count: number;
  /** Enables one more lane, which starts a job only while the others mostly wait. */
  readonly measureIdleCores?: (() => Promise<number>) | undefined;
};

const SAMPLE_MS = 2_000;
const MIN_IDLE_CORES = 0.5;

/** Starts the jobs in their order. */
export async function runInLanes<Job>(
  jobs: readonly Job[],
  { count, measureIdleCores }: Lanes,
  run: (job: Job) => Promise<void>,
): Promise<void> {
  const queue = [...jobs];
  let runningCount = 0;
  const work = async (): Promise<void> => {
    runningCount++;
    for (let job = queue.shift(); job !== undefined; job = queue.shift()) {
      await run(job);
      if (runningCount > count) break;
    }
    runningCount--;
  };
  const lanes = Array.from({ length: count }, work);
  while (measureIdleCores !== undefined && queue.length > 0) {
    // The race ends the loop if a lane fails.
    const measuring = measureIdleCores();
    const idleCores = await Promise.race([measuring, Promise.all(lanes).then(() => measuring)]);
    if (idleCores >= MIN_IDLE_CORES && runningCount === count) lanes.push(work());
  }
  await Promise.all(lanes);
}

/** Returns the mean number of idle cores during the next seconds. */
export async function measureIdleCores(): Promise<number> {
  const readIdleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const idleMs = readIdleMs();
  const startedAt = performance.now();
  await sleep(SAMPLE_MS);
  // A container also sees the cores that it may not use.
  const foreignCores = cpus().length - navigator.hardwareConcurrency;
  return (readIdleMs() - idleMs) / (performance.now() - startedAt) - foreignCores;
}
