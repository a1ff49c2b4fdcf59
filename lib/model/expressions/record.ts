import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import type { Warn } from "./warn.ts";
import { PIPELINE_LIMITS, type Timestamp } from "../../base/mod.ts";
import { explainPayload } from "./explain_payload.ts";
import { Time } from "./time/values.ts";

/** Characters or bytes that one step reads. */
export const UNITS_PER_STEP = 16;

/** The result of `findField` if the last object of the path lacks the field. */
export const ABSENT: unique symbol = Symbol("absent");

/** The parts of a record that conditions use. Immutable. */
export type ConditionRecord = {
  readonly sourceId: string;
  readonly partition: number;
  /** 0 to 2^64 - 1. */
  readonly sequenceNumber: bigint;
  readonly idempotencyKey?: Uint8Array;
  /** The payload before built-in steps changed it. */
  readonly firstPayload?: Uint8Array;
  readonly recordType: string;
  readonly key: Uint8Array;
  readonly payload: Uint8Array;
  /** Bytes or characters. */
  readonly payloadSize: number;
  /** By `parseForExpression`. */
  readonly json: unknown;
  /** The value at `path` in `json`, at less cost. Undefined says nothing. */
  findField?(path: readonly string[]): unknown;
  /** Whether `json` has a value at `path`. Undefined says nothing. */
  hasField?(path: readonly string[]): boolean | undefined;
  /** The JSON at `path`, without white space. Undefined says nothing. */
  findText?(path: readonly string[]): string | undefined;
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
 * The variable `record` in CEL expressions. The getters belong to the
 * class: defining them per record would cost more than most evaluations.
 */
export class CelRecord {
  readonly #record: ConditionRecord;
  #hasReadJson = false;
  /** The lists and maps that expressions have read from the payload by name. */
  #paths: Map<unknown, readonly string[]> | undefined;

  constructor(private readonly context: EvaluationContext) {
    this.#record = context.record;
  }

  /** Undefined if the record has no such field. */
  findField(name: unknown): unknown {
    const isField = typeof name === "string" && Object.hasOwn(RECORD_FIELDS, name);
    return isField ? this[name as keyof typeof RECORD_FIELDS] : undefined;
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
    return this.#record.key;
  }

  get payload(): Uint8Array {
    return this.#record.payload;
  }

  get metadata(): ReadonlyMap<string, string> {
    // Expressions know a map by its class, and a source may have a smaller form.
    const { metadata } = this.#record;
    return metadata instanceof Map ? metadata : new Map(metadata);
  }

  get event_time(): Time | undefined {
    const time = this.#record.eventTime;
    if (time === undefined) return undefined;
    return new Time(Number(time.seconds) * 1_000 + Math.floor(time.nanos / 1e6), time.nanos % 1e6);
  }

  /** Null if the payload is not JSON. */
  get json(): unknown {
    return this.#json ?? null;
  }

  /** See `ConditionRecord.findField`. */
  findJsonField(path: readonly string[]): unknown {
    this.#chargeJson();
    return this.#record.findField?.(path);
  }

  /** See `ConditionRecord.hasField`. */
  hasJsonField(path: readonly string[]): boolean | undefined {
    this.#chargeJson();
    return this.#record.hasField?.(path);
  }

  /** Call it for a list or map of the payload. */
  notePath(value: unknown, path: readonly string[]): void {
    (this.#paths ??= new Map()).set(value, path);
  }

  /** A list or map that a result only passes on keeps its escapes and repeated keys, and can have any depth. */
  findText(value: unknown): string | undefined {
    const path = this.#paths?.get(value);
    return path && this.#record.findText?.(path);
  }

  /** Undefined if it is JSON. */
  get whyNotJson(): string | undefined {
    if (this.#json !== undefined) return undefined;
    return explainPayload(this.#record.payload) ?? "the payload is not JSON";
  }

  get #json(): unknown {
    this.#chargeJson();
    return this.#record.json;
  }

  /** It costs the same whether or not an earlier stage has parsed the payload. */
  #chargeJson(): void {
    if (!this.#hasReadJson) this.context.consumeSteps(this.#record.payloadSize / UNITS_PER_STEP);
    this.#hasReadJson = true;
  }
}

function ignore(): void {}

/** Evaluation of conditions on one record. They share its parsed fields and its cost limit. */
export class EvaluationContext {
  #celRecord: CelRecord | undefined;
  #remainingSteps: number = PIPELINE_LIMITS.recordSteps;

  /** `nowMs` is the wall time for `now()`. `warn` gets the reasons why a result may not be what is meant. */
  constructor(
    readonly record: ConditionRecord,
    readonly nowMs: number | undefined = undefined,
    readonly warn: Warn = ignore,
  ) {}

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

  /** The variable `record`. */
  get celRecord(): CelRecord {
    return this.#celRecord ??= new CelRecord(this);
  }
}
