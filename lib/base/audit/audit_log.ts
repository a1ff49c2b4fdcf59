import { join } from "../paths/mod.ts";
import { AUDIT_LIMITS, concatBytes } from "../mod.ts";
import { LineBuffer, type LogEnv } from "../telemetry/mod.ts";
import { type AuditEvent, type AuditRecorder, isRefusal } from "./event.ts";
import { RefusalWindow } from "./refusal_window.ts";

export type AuditLogOptions = LogEnv & {
  /** Created if necessary. */
  readonly dir: string;
};

const OPEN_OPTIONS: Deno.OpenOptions = { append: true, create: true, mode: 0o600 };

/** The audit log of a node: `audit.log`, and `audit.1.log` to `audit.7.log` with older events. */
export class AuditLog implements AuditRecorder {
  readonly #refusals: RefusalWindow;
  /** Oldest first. */
  readonly #latest: AuditEvent[];
  readonly #lines: LineBuffer;
  #file: Deno.FsFile;
  #fileBytes: number;
  #hasFailed = false;

  /** Throws if the file cannot be opened. */
  constructor(private readonly options: AuditLogOptions) {
    Deno.mkdirSync(options.dir, { recursive: true, mode: 0o700 });
    this.#refusals = new RefusalWindow(
      options.timers,
      (refusal, count) => this.#write({ time: options.clock.wall(), ...refusal, count }),
    );
    this.#lines = new LineBuffer({
      timers: options.timers,
      write: (lines) => this.#append(lines),
      onDropped: (events) =>
        options.logger.error("audit events were dropped while the disk did not answer", { events }),
    });
    this.#latest = [1, 0].flatMap((age) => readEvents(this.#path(age)))
      .slice(-AUDIT_LIMITS.listed);
    this.#file = Deno.openSync(this.#path(0), OPEN_OPTIONS);
    this.#fileBytes = this.#file.statSync().size;
  }

  record(event: Omit<AuditEvent, "time" | "count">): void {
    if (isRefusal(event)) this.#refusals.add(event);
    else this.#write({ time: this.options.clock.wall(), ...event, count: 1 });
  }

  /** Newest first. */
  latest(limit: number): AuditEvent[] {
    return this.#latest.slice(-Math.max(1, limit)).reverse();
  }

  /** Events that are not in the file, since too many were waiting for it. */
  get droppedCount(): number {
    return this.#lines.droppedCount;
  }

  /** Waits a limited time for the events to be in the file. */
  flush(): Promise<void> {
    return this.#lines.flush();
  }

  async close(): Promise<void> {
    this.#refusals.flush();
    await this.flush();
    this.#file.close();
  }

  /** Does not wait for the file: a disk that hangs must not stop the event loop. */
  #write(event: AuditEvent): void {
    this.#latest.push(event);
    if (this.#latest.length > 2 * AUDIT_LIMITS.listed) {
      this.#latest.splice(0, this.#latest.length - AUDIT_LIMITS.listed);
    }
    this.#lines.add(`${formatEvent(event)}\n`);
  }

  async #append(lines: readonly Uint8Array[]): Promise<void> {
    try {
      let batch: Uint8Array[] = [];
      let bytes = this.#fileBytes;
      for (const line of lines) {
        if (bytes + line.length > AUDIT_LIMITS.fileBytes) {
          await this.#appendToFile(concatBytes(batch));
          await this.#rotate();
          [batch, bytes] = [[], 0];
        }
        batch.push(line);
        bytes += line.length;
      }
      await this.#appendToFile(concatBytes(batch));
      this.#hasFailed = false;
    } catch (error) {
      if (!this.#hasFailed) {
        this.options.logger.error("cannot write the audit log", { error: String(error) });
      }
      this.#hasFailed = true;
    }
  }

  async #appendToFile(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length;) at += await this.#file.write(bytes.subarray(at));
    this.#fileBytes += bytes.length;
  }

  async #rotate(): Promise<void> {
    for (let age = AUDIT_LIMITS.files - 2; age >= 0; age--) {
      try {
        await Deno.rename(this.#path(age), this.#path(age + 1));
      } catch (error) {
        if (!(error instanceof Deno.errors.NotFound)) throw error;
      }
    }
    const previous = this.#file;
    this.#file = await Deno.open(this.#path(0), OPEN_OPTIONS);
    previous.close();
    this.#fileBytes = 0;
  }

  #path(age: number): string {
    return join(this.options.dir, age === 0 ? "audit.log" : `audit.${age}.log`);
  }
}

function formatEvent({ time, ...event }: AuditEvent): string {
  return JSON.stringify({ time: new Date(time).toISOString(), ...event });
}

/** Skips lines that a crash has cut off. */
function readEvents(path: string): AuditEvent[] {
  let text: string;
  try {
    text = Deno.readTextFileSync(path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return [];
    throw error;
  }
  return text.split("\n").slice(-AUDIT_LIMITS.listed - 1).flatMap((line) => {
    try {
      const event = JSON.parse(line) as Omit<AuditEvent, "time"> & { readonly time: string };
      return [{ ...event, time: Date.parse(event.time) }];
    } catch {
      return [];
    }
  });
}
