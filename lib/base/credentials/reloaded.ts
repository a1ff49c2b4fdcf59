import { Buffer } from "node:buffer";
import { ConveyorError, messageOf, type Timers, TLS_LIMITS } from "../mod.ts";
import type { Logger } from "../telemetry/mod.ts";

export type ReloadOptions = { readonly timers: Timers; readonly logger: Logger };

/** A value read from files, which follows their changes. */
export interface Reloaded<T> {
  readonly current: T;
  /** Calls `listener` after every change. */
  onChange(listener: (value: T) => void): void;
  stop(): void;
}

/**
 * Reads files and passes their contents to `parse`, again whenever a content changes. Reads instead
 * of watching: Kubernetes replaces secrets through symbolic links, which file watchers miss.
 *
 * Throws ConveyorError if a file cannot be read or parsed at first. Later the previous value stays in
 * use, since files may be replaced one after the other.
 */
export function reloadFiles<T>(
  paths: readonly string[],
  parse: (contents: readonly Buffer[]) => T,
  { timers, logger }: ReloadOptions,
): Reloaded<T> {
  let contents = paths.map(readFile);
  let current = parse(contents);
  let lastError = "";
  const listeners: ((value: T) => void)[] = [];
  const check = () => {
    try {
      const latest = paths.map(readFile);
      if (latest.every((content, i) => contents[i]?.equals(content))) return;
      current = parse(latest);
      contents = latest;
      lastError = "";
      logger.info(`${paths.join(", ")} changed and reloaded`);
      for (const listener of listeners) listener(current);
    } catch (error) {
      const reason = messageOf(error);
      if (reason === lastError) return;
      lastError = reason;
      logger.warn(`${reason}; the previous version stays in use`);
    }
  };
  let cancel = () => {};
  const schedule = () => {
    cancel = timers.after(TLS_LIMITS.reloadIntervalMs, () => {
      check();
      schedule();
    });
  };
  schedule();
  return {
    get current() {
      return current;
    },
    onChange: (listener) => void listeners.push(listener),
    stop: () => cancel(),
  };
}

function readFile(path: string): Buffer {
  try {
    const { size } = Deno.statSync(path);
    if (size <= TLS_LIMITS.fileBytes) return Buffer.from(Deno.readFileSync(path));
    throw new Error(`is ${size} bytes; the limit is ${TLS_LIMITS.fileBytes}`);
  } catch (error) {
    const reason = error instanceof Deno.errors.NotFound ? "not found" : messageOf(error);
    throw new ConveyorError("invalid_argument", `${path}: ${reason}`);
  }
}
