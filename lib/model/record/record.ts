import { Buffer, isUtf8 } from "node:buffer";
import {
  MessageError,
  NO_BYTES,
  RECORD_LIMITS,
  STEP_LIMITS,
  type Timestamp,
  type Work,
} from "../../base/mod.ts";
import {
  ABSENT,
  type ConditionRecord,
  Decimal,
  explainPayload,
  parseForExpression,
} from "../expressions/mod.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import type { ByteOutput } from "./bytes/byte_output.ts";
import { Utf8Text } from "./bytes/utf8_text.ts";
import type { Delivery, DeliveryId } from "./delivery_id.ts";
import {
  decodeEnvelope,
  type Envelope,
  findPayload,
  hasMetadata,
  PAYLOAD_FIELD,
  ReadBatch,
} from "./envelope.ts";
import { hasFloatsAt, withDoubles } from "./float_fields.ts";
import { parseYielding } from "./json/entries.ts";
import { JsonObject } from "./json/json_object.ts";
import { parseValue, readAt, withoutSpace } from "./json/read_field.ts";
import type { Row } from "./json/row.ts";
import { indexYielding, type JsonIndex } from "./json/scan.ts";
import { base64Overhead, findExcess, hexOverhead } from "./record_size.ts";
import type { Shape } from "./shape.ts";
import { ERROR } from "./source_error.ts";
import { findTimeMs, writeTimestamp } from "./timestamp.ts";
import { Change } from "./change.ts";

const SLASH = 0x2f;
const ERROR_METADATA = Buffer.from(ERROR);
/** Enough for the other fields of most records. */
export const ENVELOPE_BYTES = 160;

/** The record is at fault. */
export class RecordError extends MessageError {
  override readonly name = "RecordError";
}

const NOT_PARSED = Symbol();

/** What few records need. */
type Rare = {
  bytes?: Uint8Array;
  envelope?: Envelope;
  /** For a part of a record, whose origin has a new payload. */
  firstPayload?: Uint8Array;
  entry?: string;
  /** As in its `DeliveryId`. */
  part?: string;
};

/**
 * A record in a pipeline; immutable. It is a view of its origin, and keeps its payload in each form that
 * was needed (text, fields, parsed) during a pass. It is encoded only for a service or the store.
 */
export class StepRecord implements ConditionRecord {
  readonly #at: number;
  /** Then `#utf8`, `#text` or `#object` has the payload. */
  #isChanged = false;
  #utf8: Utf8Text | undefined;
  #text: string | undefined;
  #object: JsonObject | undefined;
  /** Set once the payload has been found to be no object. */
  #isNoObject = false;
  #isKnownObject = false;
  #json: unknown = NOT_PARSED;
  /** Of a new payload, or of a stored record. */
  #shape: Shape | undefined;
  #rare: Rare | undefined;
  #payloadSize = -1;
  /** About that of the encoded record. A character that a step has added counts as one byte. */
  size: number;
  /** Set in a pipeline with `exactlyOnce`. */
  delivery: Delivery | undefined;

  /**
   * `origin`: an encoded `common.Record`, or the batch that has the record `at`. `index` is that of the
   * source record in the batch that is being delivered.
   */
  constructor(
    /** Differs from this record at most in its payload. */
    private readonly origin: Uint8Array | ReadBatch,
    readonly index = 0,
    at = 0,
  ) {
    this.#at = at;
    this.size = origin instanceof ReadBatch
      ? (this.#payloadSize = origin.records.sizeAt(at)) + ENVELOPE_BYTES
      : origin.length;
  }

  /** A record with only a payload, whose size has been checked before. */
  static ofText(text: string): StepRecord {
    const record = new StepRecord(NO_BYTES);
    record.#text = text;
    record.#isChanged = true;
    record.size = record.#payloadSize = text.length;
    return record;
  }

  /** The encoded `common.Record`. */
  get bytes(): Uint8Array {
    const origin = this.origin;
    if (!this.#isChanged && !(origin instanceof ReadBatch)) return origin;
    return (this.#rare ??= {}).bytes ??= this.#encode(this.#newPayload);
  }

  /** Undefined if it is that of the origin. */
  get #newPayload(): Uint8Array | string | undefined {
    return this.#isChanged ? this.#utf8?.toBytes() ?? this.text : undefined;
  }

  get payload(): Uint8Array {
    const payload = this.#newPayload ?? this.#originalPayload;
    return typeof payload === "string" ? Buffer.from(payload) : payload;
  }

  /** Adds a new payload, as `isVersionOf` finds it. */
  writePayload(output: ByteOutput): void {
    if (this.#object !== undefined) this.#object.writeTo(output);
    else output.addText(this.text);
  }

  get firstPayload(): Uint8Array {
    return this.#rare?.firstPayload ?? this.#originalPayload;
  }

  get #originalPayload(): Uint8Array {
    const origin = this.origin;
    if (origin instanceof ReadBatch) return origin.records.payloadAt(this.#at);
    const { from, end } = findPayload(origin);
    // Views of a Node Buffer are several times slower.
    return new Uint8Array(origin.buffer, origin.byteOffset + from, end - from);
  }

  /** The payload, if it is known to be text. */
  get knownText(): string | undefined {
    const origin = this.origin;
    const isCheap = origin instanceof ReadBatch && origin.records.hasTextAt(this.#at);
    return this.#isChanged || isCheap ? this.text : this.#text;
  }

  get payloadSize(): number {
    if (this.#payloadSize < 0) this.#payloadSize = this.#originalPayload.length;
    return this.#payloadSize;
  }

  /** For expressions; undefined if the payload is not JSON. */
  get json(): unknown {
    if (this.#json !== NOT_PARSED) return this.#json;
    const parsed = parseForExpression(this.#text ??= this.#decode());
    return this.#json = withDoubles(parsed, this.shape, []);
  }

  findField(path: readonly string[]): unknown {
    if (this.#json !== NOT_PARSED) return undefined;
    const value = readAt(this.#validRow, path, parseValue);
    const { shape } = this;
    if (shape === undefined) return value;
    // A loop can read a list or map many times, so its floats are converted once, with the whole payload.
    const isNested = typeof value === "object" && value !== null && !(value instanceof Decimal);
    return isNested && hasFloatsAt(shape, path) ? undefined : withDoubles(value, shape, path);
  }

  hasField(path: readonly string[]): boolean | undefined {
    const found = readAt(this.#validRow, path, isThere);
    return found === ABSENT ? false : found;
  }

  findText(path: readonly string[]): string | undefined {
    const text = path.length === 0 ? this.text : readAt(this.#validRow, path, textOf);
    return typeof text === "string" ? withoutSpace(text) : undefined;
  }

  /** Undefined if the payload is no object. */
  findRow(): Row | undefined {
    return this.#findObject()?.row;
  }

  /** Whether the payload is a valid object. An output of steps needs no scan for that. */
  get isValidObject(): boolean {
    return this.isKnownObject || this.#validRow !== undefined;
  }

  /** Whether a scan has found the payload, or the one that it is made of, to be a valid object. */
  get isKnownObject(): boolean {
    return this.#isKnownObject || this.#object?.isChecked === true;
  }

  /** Undefined unless the payload is a valid object. */
  get #validRow(): Row | undefined {
    const object = this.#findObject();
    return object?.isChecked ? object.row : undefined;
  }

  get sourceId(): string {
    return this.#envelope.id.sourceId;
  }

  get partition(): number {
    return this.#envelope.id.partition;
  }

  get sequenceNumber(): bigint {
    return this.#envelope.id.sequence;
  }

  /** Tells records with the same sequence number apart; empty for none. */
  get idempotencyKey(): Uint8Array {
    return this.#envelope.id.key;
  }

  get recordType(): string {
    return this.#envelope.recordType;
  }

  get key(): Uint8Array {
    return this.#envelope.key;
  }

  get metadata(): ReadonlyMap<string, string> {
    return this.#envelope.metadata;
  }

  get change(): Change {
    return new Change(this.metadata);
  }

  /** False if `change` has no operation. Costs less than `metadata`. */
  get mayBeChange(): boolean {
    const origin = this.origin;
    return !(origin instanceof ReadBatch && origin.records.parts.hasNoChanges);
  }

  /** The dispatch core keeps the records with the same value in one call. */
  get transaction(): string | undefined {
    return this.change.transaction;
  }

  get eventTime(): Timestamp | undefined {
    return this.#envelope.eventTime;
  }

  get eventTimeMs(): number | undefined {
    return this.#envelope.eventTimeMs;
  }

  /** When a node accepted it. Undefined if a service has removed that field. */
  get ingestionTimeMs(): number | undefined {
    const origin = this.origin;
    return origin instanceof ReadBatch ? origin.origin.wallMs : findTimeMs(origin, 7);
  }

  get #envelope(): Envelope {
    const origin = this.origin;
    return (this.#rare ??= {}).envelope ??= origin instanceof ReadBatch
      ? origin.envelopeAt(this.#at)
      : decodeEnvelope(origin);
  }

  /** False if `sourceErrorOf` finds none. Costs less than `metadata`. */
  get mayHaveSourceError(): boolean {
    const origin = this.origin;
    return origin instanceof ReadBatch
      ? origin.records.parts.failed.has(this.#at)
      : hasMetadata(origin, ERROR_METADATA);
  }

  /** Undefined unless the source knows its types, and the transforms have kept them. */
  get shape(): Shape | undefined {
    const origin = this.origin;
    if (this.#isChanged || !(origin instanceof ReadBatch)) return this.#shape;
    return origin.records.parts.shapeAt?.(this.#at);
  }

  /** The shape of its table, while the record is a line of PostgreSQL's `COPY`. */
  get bulkShape(): Shape | undefined {
    const origin = this.origin;
    const isAsRead = origin instanceof ReadBatch && !this.#isChanged;
    return isAsRead ? origin.records.parts.payloads.bulk?.shape : undefined;
  }

  /** For a stored record or the result of `withPayload`, before it is passed on. */
  adoptShape(shape: Shape | undefined): void {
    this.#shape = shape;
  }

  /** For a replayed record: the stage at which it enters a pass of several. */
  get entry(): string | undefined {
    return this.#rare?.entry;
  }

  /** Throws RecordError if the payload is not UTF-8. */
  get text(): string {
    const text = this.#text ??= this.#decode();
    if (text !== undefined) return text;
    throw new RecordError(explainPayload(this.payload) ?? "the payload is not UTF-8");
  }

  /** A new object, which the caller may change. Throws RecordError if the payload is not a JSON object. */
  get object(): JsonObject {
    const object = this.#findObject();
    if (object !== undefined) return object.copy();
    const expected = this.#decode() === undefined ? "UTF-8" : "a JSON object";
    throw new RecordError(explainPayload(this.payload) ?? `the payload is not ${expected}`);
  }

  #findObject(known?: JsonIndex): JsonObject | undefined {
    if (this.#object !== undefined || this.#isNoObject) return this.#object;
    const origin = this.origin;
    const isAsRead = origin instanceof ReadBatch && !this.#isChanged;
    const row = isAsRead ? origin.records.rowAt(this.#at) : undefined;
    this.#object = row ? new JsonObject(row) : JsonObject.parse(this.#findUtf8() ?? "", known);
    this.#isNoObject = this.#object === undefined;
    return this.#object;
  }

  /** Undefined if the payload is not UTF-8. */
  #findUtf8(): Utf8Text | undefined {
    if (this.#utf8 !== undefined) return this.#utf8;
    if (this.#text !== undefined) return this.#utf8 = Utf8Text.of(this.#text);
    const origin = this.origin;
    if (origin instanceof ReadBatch) return this.#utf8 = origin.records.utf8At(this.#at);
    const payload = this.#originalPayload;
    this.#payloadSize = payload.length;
    return isUtf8(payload) ? this.#utf8 = Utf8Text.ofBytes(payload) : undefined;
  }

  /** Whether a step has to pause within this record. */
  get isLarge(): boolean {
    return this.size > STEP_LIMITS.unpausedChars;
  }

  /** Does the work of `object` in advance. */
  *prepareObject(): Work<void> {
    const text = this.#object === undefined ? this.#findUtf8() : undefined;
    if (text !== undefined) this.#findObject(yield* indexYielding(text));
  }

  /** Does the work of `json` in advance, if that would take too long without a pause. */
  *prepareJson(): Work<void> {
    if (this.#json !== NOT_PARSED || this.size <= STEP_LIMITS.unpausedParseChars) return;
    const parsed = yield* parseYielding((this.#text ??= this.#decode()) ?? "");
    this.#json = withDoubles(parsed, this.shape, []);
  }

  /** The same record with only its encoded form. A payload can be a range that keeps a much larger one in memory. */
  compact(): StepRecord {
    const record = this.#withOrigin(this.bytes, this.firstPayload, "");
    record.#shape = this.shape;
    return record;
  }

  /** Whether it is `record` with another payload, so that `restore` can make it again. */
  isVersionOf(record: StepRecord): boolean {
    return this.#isChanged && this.origin === record.origin && this.#at === record.#at;
  }

  /** A version of this record, from what `writePayload` has added. */
  restore(
    payload: Utf8Text,
    size: number,
    shape: Shape | undefined,
    isObject: boolean,
  ): StepRecord {
    const record = this.#withOrigin(this.origin, this.#rare?.firstPayload, "");
    record.#isChanged = true;
    record.#isKnownObject = isObject;
    record.#utf8 = payload;
    record.#payloadSize = payload.size;
    record.size = size;
    record.#shape = shape;
    return record;
  }

  #withOrigin(
    origin: Uint8Array | ReadBatch,
    firstPayload: Uint8Array | undefined,
    part: string,
  ): StepRecord {
    const record = new StepRecord(origin, this.index, this.#at);
    if (firstPayload !== undefined) record.#rare = { firstPayload };
    return this.#passOn(record, part);
  }

  enteringAt(stageId: string): StepRecord {
    const record = this.withEnvelope(this.bytes);
    (record.#rare ??= {}).entry = stageId;
    return record;
  }

  /** A copy for another place in a batch. It shares no memory with the records that were read with it. */
  withIndex(index: number): StepRecord {
    const record = this.#passOn(new StepRecord(new Uint8Array(this.bytes), index), "");
    record.#shape = this.shape;
    if (this.#isChanged || this.#rare?.firstPayload !== undefined) {
      (record.#rare ??= {}).firstPayload = new Uint8Array(this.firstPayload);
    }
    if (this.delivery !== undefined) {
      const id = this.delivery.idAt(this.index);
      record.delivery = { ...this.delivery, idAt: () => id };
    }
    return record;
  }

  /** Undefined without `delivery`. */
  get deliveryId(): DeliveryId | undefined {
    const [id, part] = [this.delivery?.idAt(this.index), this.#rare?.part];
    return id && part ? { ...id, part: id.part + part } : id;
  }

  /** Tells apart its copies that reach a sink on several branches; empty on the first. */
  get branch(): string {
    return this.#rare?.part?.match(/>\d+/g)?.join("") ?? "";
  }

  /** An output of this record. `part` is added to its `deliveryId`. */
  withBytes(bytes: Uint8Array, part = ""): StepRecord {
    return this.#passOn(new StepRecord(bytes, this.index), part);
  }

  /** As `withBytes`, for bytes with the same payload, which keeps its shape. */
  withEnvelope(bytes: Uint8Array, part = ""): StepRecord {
    const record = this.withBytes(bytes, part);
    record.#shape = this.shape;
    return record;
  }

  #passOn(output: StepRecord, part: string): StepRecord {
    const hasId = (output.delivery = this.delivery) !== undefined;
    if (!hasId && this.#rare?.part === undefined && part[0] !== ">") return output;
    const whole = (this.#rare?.part ?? "") + part;
    if (whole !== "") (output.#rare ??= {}).part = whole;
    return output;
  }

  /**
   * The record with another payload, and if it is one of several, with its number and `label` for its id. The caller must not
   * change the object any more. Throws RecordError if the record is too large.
   */
  withPayload(payload: string | JsonObject, part?: number, label = ""): StepRecord {
    // As if it had been encoded: half of a surrogate pair has no UTF-8.
    const text = typeof payload === "string" ? payload.toWellFormed() : undefined;
    const origin = part === undefined ? this.origin : this.#encode("", part);
    const record = part === undefined
      ? this.#withOrigin(origin, this.#rare?.firstPayload, "")
      : this.#withOrigin(origin, this.firstPayload, `/${part}${label}`);
    const payloadSize = typeof payload === "string" ? payload.length : payload.size;
    record.#payloadSize = payloadSize;
    record.#text = text;
    if (typeof payload !== "string") record.#object = payload;
    record.#isChanged = true;
    record.size = payloadSize +
      (part === undefined ? this.size - this.payloadSize : record.size);
    // A UTF-16 unit has at most 3 bytes in UTF-8.
    const { recordBytes } = RECORD_LIMITS;
    if (4 * record.size <= recordBytes || record.bytes.length <= recordBytes) return record;
    const overheadOf = (): number =>
      hexOverhead(record.text) + base64Overhead(this.knownText ?? this.#decode() ?? "", this.shape);
    const excess = findExcess(record.bytes.length, recordBytes, overheadOf);
    if (excess === undefined) return record;
    throw new RecordError(`the result is ${excess.bytes} bytes, the limit is ${excess.limit}`);
  }

  /** Undefined if the payload is not UTF-8. */
  #decode(): string | undefined {
    const origin = this.origin;
    if (this.#object !== undefined) return this.#object.toString();
    const isText = origin instanceof ReadBatch && !this.#isChanged &&
      origin.records.hasTextAt(this.#at);
    return isText ? origin.records.textAt(this.#at) : this.#findUtf8()?.toString();
  }

  /** `payload`: in place of that of the origin. */
  #encode(payload: Uint8Array | string | undefined, part?: number): Uint8Array {
    const origin = this.origin;
    const writer = new ProtobufWriter(
      this.size - this.payloadSize + (payload?.length ?? this.payloadSize) + 8,
    );
    if (origin instanceof ReadBatch) {
      origin.write(writer, this.#at, payload);
      writeTimestamp(writer, 7, origin.origin.wallMs);
    } else {
      const { start, end } = findPayload(origin);
      writer.append(origin, 0, start);
      // In protobuf the last occurrence of a field counts, so there may be an earlier one.
      if (payload?.length === 0) writer.delimited(PAYLOAD_FIELD, 0);
      if (typeof payload === "object") writer.bytes(PAYLOAD_FIELD, payload);
      else writer.string(PAYLOAD_FIELD, payload ?? "");
      writer.append(origin, end, origin.length);
    }
    if (part !== undefined) this.#writePart(writer, part);
    return writer.finish();
  }

  /** Writes the whole `id` again: protobufjs replaces the first one, where others merge the two. */
  #writePart(writer: ProtobufWriter, part: number): void {
    const prefix = this.idempotencyKey.length > 0 ? [...this.idempotencyKey, SLASH] : [];
    const key = Uint8Array.from([...prefix, ...Buffer.from(String(part))]);
    writer.message(1, () => {
      writer.string(1, this.sourceId);
      writer.number(2, this.partition);
      writer.numberOrZero(3, this.sequenceNumber);
      writer.bytes(4, key);
    });
  }
}

function isThere(): true {
  return true;
}

function textOf(row: Row, index: number): string {
  return row.textAt(index);
}
