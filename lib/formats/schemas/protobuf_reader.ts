/** Turns Protobuf's binary encoding into JSON text. Every field is there: a sink overwrites old values. */
import { Buffer } from "node:buffer";
import { WIRE_TYPE } from "../../base/protobuf/mod.ts";
import { quoteString, RecordError } from "../../model/record/mod.ts";
import { ByteReader } from "./bytes.ts";
import { checkDepth, checkLength, type OnSkip } from "./codec.ts";
import type { ProtoField, ProtoMessage, ProtoType } from "./protobuf_schema.ts";
import { enumScalar, type Scalar, SCALARS, WELL_KNOWN } from "./protobuf_values.ts";

/** Without the fields of a message. */
export function scalarOf(type: Exclude<ProtoType, ProtoMessage>): Scalar {
  return type.kind === "enum" ? enumScalar(type.numbers) : SCALARS.get(type.name) as Scalar;
}

const GROUP_START = 3;

type Slot = ProtoField & {
  readonly index: number;
  readonly prefix: string;
  readonly value: Scalar | MessageReader;
};

/** JSON, the items of a list, or the occurrences of a message, which are merged. */
type Found = string | string[] | Uint8Array[] | undefined;

export class MessageReader {
  readonly #slots: Slot[] = [];
  readonly #byNumber = new Map<number, Slot>();

  /** `known`: the readers that were made so far. */
  constructor(
    private readonly message: ProtoMessage,
    private readonly onSkip: OnSkip,
    known: Map<ProtoMessage, MessageReader> = new Map(),
  ) {
    known.set(message, this);
    message.fields.forEach((field, index) => {
      const { type, name } = field;
      const value = type.kind === "message"
        ? known.get(type) ?? new MessageReader(type, onSkip, known)
        : scalarOf(type);
      const slot = { ...field, index, value, prefix: `${quoteString(name)}:` };
      this.#slots.push(slot);
      this.#byNumber.set(field.number, slot);
    });
  }

  /** Reads `input` to its end. Throws RecordError. */
  read(input: ByteReader): string {
    const values = this.#readValues(input);
    const json = WELL_KNOWN.get(this.message.name)?.join(values) ??
      `{${this.#slots.map(({ prefix }, i) => prefix + values[i]).join()}}`;
    checkLength(json);
    return json;
  }

  #readValues(input: ByteReader): string[] {
    checkDepth(input.depth);
    const found = new Array<Found>(this.#slots.length);
    while (!input.isAtEnd) {
      const tag = Number(input.varint());
      const slot = this.#byNumber.get(Math.floor(tag / 8));
      if (slot === undefined) {
        skipField(tag, input, input.depth);
        this.onSkip(`field ${Math.floor(tag / 8)} of ${this.message.name}`);
        continue;
      }
      for (const { oneof, index } of slot.oneof === undefined ? [] : this.#slots) {
        if (oneof === slot.oneof && index !== slot.index) found[index] = undefined;
      }
      found[slot.index] = readField(slot, tag % 8, input, found[slot.index]);
    }
    return this.#slots.map((slot, i) => this.#jsonOf(slot, found[i], input.depth + 1));
  }

  #jsonOf({ form, value }: Slot, found: Found, depth: number): string {
    if (!(value instanceof MessageReader)) {
      if (form === "repeated" || form === "packed") return `[${found ?? ""}]`;
      return found as string | undefined ?? (form === "implicit" ? value.zero : "null");
    }
    const parts = found as Uint8Array[] | undefined ?? [];
    const open = (bytes: Uint8Array): ByteReader => Object.assign(new ByteReader(bytes), { depth });
    if (form === "repeated") return `[${parts.map((part) => value.read(open(part)))}]`;
    if (form !== "map") return found ? value.read(open(Buffer.concat(parts))) : "null";
    const entries = new Map(parts.map((part) => value.#readValues(open(part)) as [string, string]));
    return `{${[...entries].map(([key, item]) => `${key[0] === '"' ? key : `"${key}"`}:${item}`)}}`;
  }
}

function skipField(tag: number, input: ByteReader, depth: number): void {
  checkDepth(depth);
  if (tag < 8 || tag >= 2 ** 32) throw new RecordError("it has a field without a valid number");
  switch (tag % 8) {
    case WIRE_TYPE.varint:
      return void input.varint();
    case WIRE_TYPE.fixed64:
      return void input.skip(8);
    case WIRE_TYPE.fixed32:
      return void input.skip(4);
    case WIRE_TYPE.bytes:
      return void input.skip(input.varint());
    case GROUP_START:
      // The next wire type ends the group.
      for (let inner; (inner = Number(input.varint())) !== tag + 1;) {
        skipField(inner, input, depth + 1);
      }
      return;
    default:
      throw new RecordError(`its field ${Math.floor(tag / 8)} has no valid type`);
  }
}

function readField(slot: Slot, wireType: number, input: ByteReader, before: Found): Found {
  const { value, form } = slot;
  const isList = form === "repeated" || form === "packed";
  const expected = value instanceof MessageReader ? WIRE_TYPE.bytes : value.wireType;
  // A reader takes a list in both encodings.
  if (wireType !== expected && !(isList && wireType === WIRE_TYPE.bytes)) {
    throw new RecordError(`the field ${slot.name} has another type`);
  }
  if (value instanceof MessageReader) {
    const parts = before as Uint8Array[] | undefined ?? [];
    parts.push(input.view(input.varint()));
    return parts;
  }
  if (!isList) return value.read(input);
  const items = before as string[] | undefined ?? [];
  if (wireType === expected) items.push(value.read(input));
  else {
    const packed = new ByteReader(input.view(input.varint()));
    while (!packed.isAtEnd) items.push(value.read(packed));
  }
  return items;
}
