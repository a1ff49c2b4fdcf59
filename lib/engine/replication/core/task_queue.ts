import { backoffPause, COPY_LIMITS, type Millis } from "../../../base/mod.ts";
import { type LogId, type Task, TASKS } from "./protocol.ts";

type TaskState = {
  readonly task: Task;
  readonly due: Set<LogId>;
  /** The partitions of the open run. */
  running: readonly LogId[] | undefined;
  failures: number;
  retryAt: Millis;
};

/** A new owner needs a moment to learn of its partitions. */
const [FIRST_RETRY_MS, LAST_RETRY_MS]: readonly [Millis, Millis] = [20, 500];

/** Each task has one run at a time, for many partitions. It is repeated with backoff until none needs it. */
export class TaskQueue {
  readonly #states: readonly TaskState[] = TASKS.map((task) => {
    return { task, due: new Set(), running: undefined, failures: 0, retryAt: -Infinity };
  });

  get deadline(): Millis {
    let deadline = Infinity;
    for (const state of this.#states) deadline = Math.min(deadline, deadlineOf(state));
    return deadline;
  }

  set(log: LogId, tasks: readonly Task[]): void {
    for (const { task, due } of this.#states) {
      if (tasks.includes(task)) due.add(log);
      else if (due.size > 0) due.delete(log);
    }
  }

  /** Returns the runs that start now. */
  start(now: Millis): { task: Task; logs: readonly LogId[]; failures: number }[] {
    return this.#states.filter((state) => deadlineOf(state) <= now).map((state) => {
      const { task, due, failures } = state;
      const logs = state.running = due.values().take(2 * COPY_LIMITS.turnPartitions).toArray();
      // If they fail, the others come first.
      for (const log of logs) due.delete(log);
      for (const log of logs) due.add(log);
      return { task, logs, failures };
    });
  }

  end(now: Millis, task: Task): void {
    const state = this.#states[TASKS.indexOf(task)] as TaskState;
    const hasFailed = state.running?.some((log) => state.due.has(log)) === true;
    const pause = backoffPause({ initial: FIRST_RETRY_MS, max: LAST_RETRY_MS }, state.failures + 1);
    state.running = undefined;
    [state.failures, state.retryAt] = hasFailed ? [state.failures + 1, now + pause] : [0, now];
  }
}

function deadlineOf({ due, running, retryAt }: TaskState): Millis {
  return due.size > 0 && running === undefined ? retryAt : Infinity;
}
