import { Buffer, isUtf8 } from "node:buffer";
import type { Millis } from "../../../base/mod.ts";
import {
  EvaluationContext,
  EvaluationError,
  explainPayload,
  type Warn,
} from "../../../model/expressions/mod.ts";
import {
  isJson,
  RecordError,
  type RecordList,
  type StepRecord,
} from "../../../model/record/mod.ts";
import { COMPRESSIONS } from "../../../formats/compression.ts";
import { outputOf } from "../../../formats/formats.ts";
import { type Encoder, outerCompression } from "../../../formats/output.ts";
import type { Work } from "../../../steps/in_slices.ts";
import { NO_LINE, toLine } from "../../../steps/lines.ts";
import { Encoders } from "../../../formats/objects/encoders.ts";
import type { Targeted } from "../../../steps/options/template.ts";
import { rejected, type StepContext, type StepResult, warnOnce } from "../../../steps/step.ts";
import { isFile, ITEMS, type Options } from "./options.ts";

/** Text is encoded once per request. Bytes are for payloads that may not be UTF-8. */
type Item = string | Uint8Array;

/** A record, and its share of a body. */
export type Part = {
  readonly record: StepRecord;
  readonly url: string;
  readonly body: Item;
  readonly encoder: Encoder | undefined;
};

/** What stands around the records in a body. */
type Frame = { readonly before: string; readonly between: string; readonly after: string };

/** Makes the bodies of requests. Values of a record are only ever written as JSON, so they cannot change the frame. */
export class RequestBodies {
  #warn: Warn | undefined;
  /** `Content-Type` and `Content-Encoding`. */
  readonly headers: Readonly<Record<string, string>>;
  readonly #frame: Frame;
  /** Set if the bodies are files. */
  readonly #encoders: Encoders | undefined;

  constructor(private readonly options: Options, private readonly context: StepContext) {
    const { batch } = options;
    const format = isFile(batch) ? batch : batch === "lines" ? "jsonl" : undefined;
    const output = format && outputOf(format);
    const compression = output?.isBinary ? undefined : outerCompression(options);
    this.headers = {
      "content-type": output?.contentType ?? "application/json",
      ...compression && { "content-encoding": compression },
    };
    this.#frame = frameOf(options);
    this.#encoders = isFile(batch)
      ? context.keep("encoders", () => new Encoders(outputOf(batch), options, toLine))
      : undefined;
  }

  /** Call before `toParts`. */
  async load(): Promise<void> {
    await this.#encoders?.load();
  }

  /** By position in the call. A record that cannot be sent gets a result instead. */
  *toParts(records: RecordList, { targetAt, results }: Targeted): Work<(Part | undefined)[]> {
    const encoders = this.#encoders;
    // The types of the first record count for the whole call, since a body has one schema.
    const encoder = encoders?.get("", records.length > 0 ? records.at(0).shape : undefined);
    const nowMs = this.context.clock.wall();
    const parts = new Array<Part | undefined>(records.length);
    for (let i = 0; i < records.length; i++) {
      if (this.options.body !== undefined) yield;
      if (results[i] !== undefined) continue;
      const record = records.at(i);
      const line = encoder && encoders?.toLine(encoder, record, this.context.status);
      const body = line ?? this.#toItem(record, nowMs);
      if (isItem(body)) parts[i] = { record, url: targetAt(i), body, encoder };
      else results[i] = body;
    }
    return parts;
  }

  /** The body before it is encoded as a file, or compressed. */
  join(parts: readonly Part[]): Buffer<ArrayBuffer> {
    const { before, between, after } = this.#frame;
    const items = parts.map(({ body }) => body);
    if (items.every((it) => typeof it === "string")) {
      return Buffer.from(before + items.join(between) + after);
    }
    const separator = Buffer.from(between);
    const separated = items.flatMap((item, i) => i === 0 ? [item] : [separator, item]);
    return Buffer.concat([before, ...separated, after].map(toBytes));
  }

  async encode(parts: readonly Part[], joined: Buffer<ArrayBuffer>): Promise<Buffer<ArrayBuffer>> {
    const file = parts[0]?.encoder?.encode([joined]);
    if (file !== undefined) return Buffer.concat(await Array.fromAsync(file));
    const compression = outerCompression(this.options);
    if (compression === undefined) return joined;
    return Buffer.from(await COMPRESSIONS[compression].pack(joined));
  }

  #toItem(record: StepRecord, nowMs: Millis): Item | StepResult {
    const { batch, body } = this.options;
    if (body === undefined) return fromPayload(record, batch);
    try {
      const context = new EvaluationContext(
        record,
        nowMs,
        this.#warn ??= warnOnce(this.context.status, this.context.clock),
      );
      const item = body.item?.(context) ?? jsonLineOf(record);
      if (item === "null") throw new RecordError(explainNull(record));
      const action = batch === "lines" ? body.action?.(context) : undefined;
      return action === undefined ? item : `${action}\n${item}`;
    } catch (error) {
      if (!(error instanceof EvaluationError || error instanceof RecordError)) throw error;
      return rejected(error.message);
    }
  }
}

function frameOf({ batch, body }: Options): Frame {
  if (batch === "none") return { before: "", between: "", after: "" };
  if (batch !== "json") return { before: "", between: "\n", after: "\n" };
  const [start = "", end = ""] = body?.envelope?.split(ITEMS) ?? [];
  return { before: `${start}[`, between: ",", after: `]${end}` };
}

function isItem(value: Item | StepResult): value is Item {
  return typeof value === "string" || value instanceof Uint8Array;
}

function toBytes(item: Item): Uint8Array {
  return typeof item === "string" ? Buffer.from(item) : item;
}

function fromPayload(record: StepRecord, batch: Options["batch"]): Item | StepResult {
  if (batch === "json" && record.isValidObject) return record.text;
  const text = record.knownText;
  if (batch === "none") return text ?? record.payload;
  if (batch === "lines" && text && !text.includes("\n")) return text;
  const { payload } = record;
  if (batch === "lines" && payload.length > 0) return toLine(payload) ?? NO_LINE;
  if (isUtf8(payload) && isJson(Buffer.from(payload).toString())) return payload;
  return rejected(
    explainPayload(payload) ??
      "the payload is not JSON, so it cannot be an item of a list; set batch to none or lines",
  );
}

/** JSON has line breaks only between its values. Throws RecordError. */
function jsonLineOf(record: StepRecord): string {
  const { text, isValidObject } = record;
  if (isValidObject || isJson(text)) return text.replaceAll(/[\r\n]/g, "").trim();
  throw new RecordError(explainPayload(record.payload) ?? "the payload is not JSON; set body.item");
}

function explainNull({ json, payload }: StepRecord): string {
  const cause = json === undefined ? explainPayload(payload) ?? "the payload is not JSON" : "";
  return `the item of the body is null${cause && `: ${cause}`}`;
}
