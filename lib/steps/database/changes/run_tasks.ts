/** Ends as the first of the tasks does, once the others have stopped. */
export async function runTasks(
  stop: AbortSignal,
  start: (signal: AbortSignal) => readonly Promise<void>[],
): Promise<void> {
  const ended = new AbortController();
  const tasks = start(AbortSignal.any([stop, ended.signal]));
  try {
    await Promise.race(tasks);
  } finally {
    ended.abort();
    await Promise.allSettled(tasks);
  }
}
