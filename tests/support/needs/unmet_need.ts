/** The machine cannot run a test. The runner reports a skip, which fails in CI. */
export class UnmetNeed extends Error {
  constructor(readonly need: string) {
    super(`needs ${need}; see \`deno task test:install\``);
  }
}

/** Fixtures wrap errors to add the logs of their nodes. */
export function findUnmetNeed(error: unknown): UnmetNeed | undefined {
  if (error instanceof UnmetNeed) return error;
  return error instanceof Error ? findUnmetNeed(error.cause) : undefined;
}
