/** What `registry` and `unwrap` make of the messages of one topic. */
import { Buffer } from "node:buffer";
import {
  type FieldType,
  JsonObject,
  RecordError,
  type Shape,
  stringOf,
} from "../../model/record/mod.ts";
import { plainJson, unwrap } from "./registry/debezium.ts";
import { type Decoded, type Message, MessageDecoder } from "./registry/message_decoder.ts";
import type { ReadingOptions } from "./registry/options.ts";
import type { StepContext } from "../../steps/step.ts";

export type ContentOptions = {
  readonly registry?: ReadingOptions | undefined;
  readonly unwrap?: "debezium" | undefined;
};

export type Content = {
  readonly key: Buffer | null;
  readonly value: Uint8Array | null;
  readonly metadata?: ReadonlyMap<string, string> | undefined;
  readonly shape?: Shape | undefined;
};

export class MessageContents {
  readonly #decoder: MessageDecoder | undefined;
  /** By the types of value and key. */
  readonly #shapes = new WeakMap<FieldType, WeakMap<FieldType, Shape>>();

  constructor(
    private readonly options: ContentOptions,
    private readonly topic: string,
    private readonly context: StepContext,
  ) {
    this.#decoder = options.registry &&
      new MessageDecoder(options.registry, topic, context);
  }

  /** Must precede `decode`. Throws StepUnavailableError. */
  async prepare(messages: readonly Message[], signal: AbortSignal): Promise<void> {
    await this.#decoder?.prepare(messages, signal);
  }

  /** Undefined if the message gives no record. Throws RecordError. */
  decode(message: Content): Content | undefined {
    const isChange = this.options.unwrap !== undefined;
    const decodedKey = message.key === null
      ? undefined
      : this.#decoder?.decodeKey(message.key) ?? (isChange ? plainJson(message.key) : undefined);
    const key = decodedKey === undefined ? message.key : toKey(decodedKey.json);
    // Debezium sends a tombstone after the change that has deleted the row.
    if (message.value === null) return isChange ? undefined : { key, value: null };
    if (!isChange && this.#decoder !== undefined) {
      const { bytes, type } = this.#decoder.decodeValueBytes(message.value);
      const shape = type && this.#shapeOf(type, decodedKey);
      return { key, value: bytes, metadata: undefined, shape };
    }
    const decoded = this.#decoder?.decodeValue(message.value) ?? plainJson(message.value);
    if (decoded === undefined) throw new RecordError(whyNotJson(message.value));
    const change = isChange ? unwrap(decoded, decodedKey?.json) : undefined;
    const op = change?.metadata.get("op");
    if (key === null && op === "update") this.#warnOfUpdate();
    if (op === "insert" && change?.absent[0] !== undefined) this.#warnOfInsert(change.absent[0]);
    const { json, type } = change ?? decoded;
    const shape = type && this.#shapeOf(type, decodedKey);
    return { key, value: Buffer.from(json), metadata: change?.metadata, shape };
  }

  #shapeOf(type: FieldType, key: Decoded | undefined): Shape | undefined {
    if (type.kind !== "object") return undefined;
    const shapes = this.#shapes.get(type) ?? new WeakMap<FieldType, Shape>();
    const known = shapes.get(key?.type ?? type);
    if (known !== undefined) return known;
    const { fields } = type;
    const names = key?.type?.kind === "object" ? JsonObject.parse(key.json)?.names ?? [] : [];
    const isKey = names.every((name) => fields.some((field) => field.name === name));
    const shape = { fields, key: isKey ? names : [] };
    this.#shapes.set(type, shapes.set(key?.type ?? type, shape));
    return shape;
  }

  /** A changed key is a delete and an insert, so no row is left that has the value. */
  #warnOfInsert(column: string): void {
    this.context.status.report({
      kind: "warning",
      code: "values_missing",
      isEvent: true,
      key: `inserts ${this.topic}`,
      text:
        `${this.topic} has a row whose key changed, without its large value of ${column}, which a ` +
        "copy then lacks; give the table replica identity full, and take a snapshot of the row",
    });
  }

  #warnOfUpdate(): void {
    this.context.status.report({
      kind: "warning",
      code: "target_differs",
      isEvent: true,
      key: `updates ${this.topic}`,
      text:
        `${this.topic} has updates without a key, so a sink cannot find the old rows; give the table ` +
        "a primary key, or set message.key.columns in Debezium",
    });
  }
}

/** As the option `key` of the sink makes it: a string has no quotes. */
function toKey(json: string): Buffer | null {
  return json === "null" ? null : Buffer.from(json[0] === '"' ? stringOf(json) : json);
}

function whyNotJson(value: Uint8Array): string {
  return `the value is not JSON${value[0] === 0 ? "; set registry if it has a schema there" : ""}`;
}
