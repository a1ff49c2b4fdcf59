/** Reports what the user's function throws. */
import process from "node:process";

/** Longer messages do not fit into the status of a call. */
const MAX_LENGTH = 500;

/**
 * Says that no record is at fault, as when a database is down. The records then wait, without a limit,
 * instead of becoming dead letters.
 */
export class Unavailable extends Error {
  override name = "Unavailable";
}

/** The error with the innermost line of this project that led to it. */
export function describe(error: unknown): string {
  const [, ...frames] = String((error as Error)?.stack).split(new URL("..", import.meta.url).href);
  const place = frames.map((frame) => /^[^:]+:\d+/.exec(frame)?.[0])
    .find((it) => !it?.startsWith("conveyor/"));
  const text = String(error).slice(0, MAX_LENGTH).toWellFormed();
  return place === undefined ? text : `${text} (${place})`;
}

export function log(text: string): void {
  console.error(`${new Date().toISOString()} ${text}`);
}

export function exitWithError(text: string): never {
  log(text);
  process.exit(1);
}

export function orExit<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    return exitWithError((error as Error).message);
  }
}
