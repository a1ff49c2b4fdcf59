/** Divides test files among processes, by their recorded durations. */
import { type Durations, secondsOf } from "./durations.ts";
import type { Suite } from "./suites.ts";

/** Files that one process runs. */
export type Job = { readonly suite: Suite; readonly files: string[]; seconds: number };

/** Longer jobs load the modules less often; shorter ones leave fewer cores idle at the end. */
const JOB_SECONDS = 30;

/** These files add a step to the catalog before it loads, so they cannot share a process. */
export const UNSHARED_FILES: readonly string[] = ["tests/contract/steps/calls_out_test.ts"];

/** Returns the longest job first, so that all cores are busy until the end. */
export function planJobs(suites: readonly Suite[], durations: Durations): Job[] {
  return suites.flatMap((suite) => jobsOf(suite, durations)).sort((a, b) => b.seconds - a.seconds);
}

/** Neighbours stay together, since they load the same modules. */
function jobsOf(suite: Suite, durations: Durations): Job[] {
  // Tests of the binary build into the same folder, so they cannot run at the same time.
  const maxSeconds = suite.program === "binary" ? Infinity : JOB_SECONDS;
  const jobs: Job[] = [];
  for (const file of suite.files) {
    const seconds = secondsOf(durations, file);
    const last = jobs.at(-1);
    const isUnshared = UNSHARED_FILES.some((it) => it === file || it === last?.files[0]);
    if (last === undefined || isUnshared || last.seconds + seconds > maxSeconds) {
      jobs.push({ suite, files: [file], seconds });
    } else {
      last.files.push(file);
      last.seconds += seconds;
    }
  }
  return jobs;
}
