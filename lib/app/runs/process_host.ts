import type { Clock } from "../../base/mod.ts";
import type { RunHost, RunListener, RunProcess, RunTask } from "../../scheduler/mod.ts";
import { AttemptProcess } from "./attempt_process.ts";
import { JobDirectories } from "./directories.ts";
import type { Launcher } from "./launcher.ts";
import type { NodeLimits } from "./messages.ts";

export type ProcessHostOptions = {
  readonly launcher: Launcher;
  readonly limits: NodeLimits;
  /** The folder for the data directories of jobs. */
  readonly root: string;
  readonly clock: Clock;
};

/** Runs each attempt in a process of its own. */
export class ProcessHost implements RunHost {
  readonly #directories: JobDirectories;

  constructor(private readonly options: ProcessHostOptions) {
    this.#directories = new JobDirectories(options.root);
  }

  start(task: RunTask, listener: RunListener): RunProcess {
    return new AttemptProcess({ ...this.options, directories: this.#directories }, task, listener);
  }

  removeDirectories(isUsed: (directoryId: string) => boolean): Promise<void> {
    return this.#directories.remove(isUsed);
  }
}
