import { Buffer } from "node:buffer";
import { promisify } from "node:util";
import { gunzipSync, gzip } from "node:zlib";
import { join } from "../../base/paths/mod.ts";
import * as z from "zod";
import { HISTORY_LIMITS } from "../../base/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import { EVENT_TYPES } from "./events.ts";
import { type Hour, MINUTES, type SavedHistory } from "./history.ts";
import { FIELDS } from "./pipeline_history.ts";

const FORMAT = 1;
const EVENTS_FILE = "events.json.gz";
/** The current hour replaces the oldest. */
const HOUR_FILES = HISTORY_LIMITS.hours + 1;

const floats = (count: number) =>
  z.string().transform((text) => new Uint8Array(Buffer.from(text, "base64")))
    .refine(({ length }) => length === count * Float32Array.BYTES_PER_ELEMENT)
    .transform(({ buffer }) => new Float32Array(buffer));

const HOUR = z.object({
  format: z.literal(FORMAT),
  number: z.int(),
  sampledMs: floats(MINUTES),
  values: z.array(z.tuple([z.string(), floats(MINUTES * FIELDS.length)])),
});

const events = z.array(z.object({
  type: z.enum(EVENT_TYPES),
  at: z.number(),
  nodeId: z.number(),
  key: z.number(),
  stageId: z.string(),
  message: z.string(),
}));

const known = z.object({
  createdAt: z.number(),
  revision: z.number(),
  version: z.number(),
  isEnabled: z.boolean(),
  pauses: z.array(z.tuple([z.string(), z.number()])),
});

const EVENTS = z.object({
  format: z.literal(FORMAT),
  nodeEvents: events,
  tracks: z.array(z.tuple([z.string(), z.object({ known, events })])),
});

/** A ring of files, one per hour, and one with the events. The checksum of gzip detects damage. */
export class HistoryFiles {
  #isFailing = false;

  constructor(private readonly folder: string, private readonly logger: Logger) {}

  /** Leaves out what cannot be read. */
  async load(): Promise<SavedHistory> {
    const { tracks = [], nodeEvents = [] } = await this.#read(EVENTS_FILE, EVENTS) ?? {};
    const hours = new Map<number, Hour>();
    for (let i = 0; i < HOUR_FILES; i++) {
      const hour = await this.#read(hourFile(i), HOUR);
      if (hour === undefined) continue;
      const { number, sampledMs, values } = hour;
      hours.set(number, { number, sampledMs, values: new Map(values) });
    }
    return { hours, tracks: new Map(tracks), nodeEvents };
  }

  saveHour({ number, sampledMs, values }: Hour): Promise<void> {
    return this.#write(hourFile(number), {
      number,
      sampledMs: toBase64(sampledMs),
      values: Array.from(values, ([id, floats]) => [id, toBase64(floats)]),
    });
  }

  saveEvents({ tracks, nodeEvents }: SavedHistory): Promise<void> {
    return this.#write(EVENTS_FILE, { nodeEvents, tracks: [...tracks] });
  }

  /** Whether the last write has failed. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  async #read<T>(name: string, schema: z.ZodType<T>): Promise<T | undefined> {
    const file = join(this.folder, name);
    try {
      const maxOutputLength = HISTORY_LIMITS.fileBytes;
      const text = gunzipSync(await Deno.readFile(file), { maxOutputLength }).toString();
      return schema.parse(JSON.parse(text));
    } catch (cause) {
      if (cause instanceof Deno.errors.NotFound) return undefined;
      const error = cause instanceof z.ZodError ? "unknown format" : `${cause}`;
      this.logger.warn("a part of the history is lost: its file cannot be read", { file, error });
      return undefined;
    }
  }

  /** Without a sync, which would delay the writes of records. */
  async #write(name: string, content: object): Promise<void> {
    const file = join(this.folder, name);
    const temporary = join(this.folder, "new");
    try {
      const bytes = await promisify(gzip)(JSON.stringify({ format: FORMAT, ...content }), {
        level: 1,
      });
      // Not recursive: a data directory that was deleted must not come back.
      await Deno.mkdir(this.folder, { mode: 0o700 }).catch(() => {});
      await Deno.writeFile(temporary, bytes, { mode: 0o600 });
      await Deno.rename(temporary, file);
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) {
        this.logger.warn("cannot save the history", { file, error: `${error}` });
      }
      this.#isFailing = true;
    }
  }
}

function hourFile(number: number): string {
  return `hour-${number % HOUR_FILES}.json.gz`;
}

function toBase64({ buffer, byteOffset, byteLength }: Float32Array): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString("base64");
}
