/** Ends as the first of the tasks does, once `ended` has stopped the others. */
export async function runTasks(
  ended: AbortController,
  tasks: readonly Promise<void>[],
): Promise<void> {
  try {
    await Promise.race(tasks);
  } finally {
    ended.abort();
    await Promise.allSettled(tasks);
  }
}
