import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { PIPELINE_LIMITS, type Timestamp } from "../base/mod.ts";
import { explainPayload } from "./explain_payload.ts";
import { parseJson } from "./json.ts";

/** Characters or bytes that one step reads. */
export const UNITS_PER_STEP = 16;

/** The parts of a record that conditions use. Immutable. */
export type ConditionRecord = {
  readonly sourceId: string;
  readonly partition: number;
  /** 0 to 2^64 - 1. */
  readonly sequenceNumber: bigint;
  readonly recordType: string;
  readonly key: Uint8Array;
  readonly payload: Uint8Array;
  readonly metadata: ReadonlyMap<string, string>;
  readonly eventTime: Timestamp | undefined;
};

/** Type of the variable `record` in CEL expressions. */
export const RECORD_FIELDS = {
  source_id: "string",
  partition: "uint",
  sequence_number: "uint",
  type: "string",
  key: "bytes",
  payload: "bytes",
  metadata: "map<string, string>",
  event_time: "google.protobuf.Timestamp",
  json: "dyn",
} as const;

/**
 * The variable `record` in CEL expressions. `json` is parsed on first access. The getters belong to the
 * class: defining them per record would cost more than most evaluations.
 */
export class CelRecord {
  readonly #record: ConditionRecord;
  readonly #onRead: (bytes: number) => void;
  #json: { readonly value: unknown } | undefined;

  /** `onRead` receives the number of bytes read to compute a field. */
  constructor(record: ConditionRecord, onRead: (bytes: number) => void) {
    this.#record = record;
    this.#onRead = onRead;
  }

  get source_id(): string {
    return this.#record.sourceId;
  }

  get partition(): UnsignedInt {
    return new UnsignedInt(this.#record.partition);
  }

  get sequence_number(): UnsignedInt {
    return new UnsignedInt(this.#record.sequenceNumber);
  }

  get type(): string {
    return this.#record.recordType;
  }

  get key(): Uint8Array {
    return toUint8Array(this.#record.key);
  }

  get payload(): Uint8Array {
    return toUint8Array(this.#record.payload);
  }

  get metadata(): ReadonlyMap<string, string> {
    return this.#record.metadata;
  }

  get event_time(): Date {
    return toDate(this.#record.eventTime);
  }

  /** Null if the payload is not JSON. */
  get json(): unknown {
    return this.#parsed.value ?? null;
  }

  /** Undefined if it is JSON. */
  get whyNotJson(): string | undefined {
    if (this.#parsed.value !== undefined) return undefined;
    return explainPayload(this.#record.payload) ?? "the payload is not JSON";
  }

  get #parsed(): { readonly value: unknown } {
    return this.#json ??= { value: this.#parse() };
  }

  #parse(): unknown {
    const { payload } = this.#record;
    this.#onRead(payload.length);
    return parseJson(payload);
  }
}

/** Evaluation of conditions on one record. They share its parsed fields and its cost limit. */
export class EvaluationContext {
  readonly record: ConditionRecord;
  /** Why the result of an expression may not be what is meant. */
  warning: string | undefined;
  #cel: { readonly record: CelRecord } | undefined;
  #remainingSteps: number = PIPELINE_LIMITS.recordSteps;

  constructor(record: ConditionRecord) {
    this.record = record;
  }

  /** Steps left for further conditions. */
  get remainingSteps(): number {
    return this.#remainingSteps;
  }

  get usedSteps(): number {
    return PIPELINE_LIMITS.recordSteps - this.#remainingSteps;
  }

  consumeSteps(steps: number): void {
    this.#remainingSteps = Math.max(0, this.#remainingSteps - steps);
  }

  /** Variables of CEL expressions. */
  get variables(): { readonly record: CelRecord } {
    const onRead = (bytes: number) => this.consumeSteps(bytes / UNITS_PER_STEP);
    return this.#cel ??= { record: new CelRecord(this.record, onRead) };
  }
}

/** The CEL library supports milliseconds, not nanoseconds. */
function toDate(time: Timestamp | undefined): Date {
  if (time === undefined) throw new RangeError("the record has no event time");
  return new Date(Number(time.seconds) * 1_000 + Math.floor(time.nanos / 1e6));
}

/** The CEL library does not support subclasses such as Node's Buffer. */
function toUint8Array(bytes: Uint8Array): Uint8Array {
  if (bytes.constructor === Uint8Array) return bytes;
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
