/** Turns JSON text into Protobuf's binary encoding. A value is written exactly, or refused. */
import { tagOf, WIRE_TYPE } from "../../base/protobuf/mod.ts";
import { quoteString } from "../../model/record/mod.ts";
import { ByteWriter } from "./bytes.ts";
import { checkDepth, type Rounded, roundingOf, ValueError, within } from "./codec.ts";
import { scalarOf } from "./protobuf_reader.ts";
import type { ProtoField, ProtoMessage } from "./protobuf_schema.ts";
import { type Scalar, WELL_KNOWN } from "./protobuf_values.ts";
import { itemsIn, membersIn, valueOf } from "./values.ts";

type Slot = ProtoField & { readonly value: Scalar | MessageWriter };
type Values = readonly (string | undefined)[];
type State = { rounded: Rounded | undefined };

export class MessageWriter {
  readonly #slots: Slot[] = [];
  readonly #indexes: ReadonlyMap<string, number>;

  /** `known`: the writers that were made so far. */
  constructor(
    private readonly message: ProtoMessage,
    known: Map<ProtoMessage, MessageWriter> = new Map(),
  ) {
    known.set(message, this);
    this.#indexes = new Map(message.fields.map(({ name }, i) => [name, i]));
    for (const field of message.fields) {
      const { type } = field;
      const value = type.kind === "message"
        ? known.get(type) ?? new MessageWriter(type, known)
        : scalarOf(type);
      this.#slots.push({ ...field, value });
    }
  }

  /** Throws RecordError. */
  write(json: string, output: ByteWriter): Rounded | undefined {
    const state: State = { rounded: undefined };
    this.#writeValues(this.#split(json), output, 0, state);
    return state.rounded;
  }

  #split(json: string): Values {
    const wellKnown = WELL_KNOWN.get(this.message.name);
    if (wellKnown !== undefined) return wellKnown.split(json, this.message.decimal);
    const values = new Array<string | undefined>(this.#slots.length);
    for (const member of membersIn(json, "an object")) {
      const [index, value] = [this.#indexes.get(member.key), valueOf(member)];
      if (index !== undefined) values[index] = value === "null" ? undefined : value;
      else if (value !== "null") throw new ValueError("is not in the schema", [member.key]);
    }
    return values;
  }

  #writeValues(values: Values, output: ByteWriter, depth: number, state: State): void {
    checkDepth(depth);
    const oneofs = new Map<string, string>();
    this.#slots.forEach((slot, i) => {
      const [{ name, oneof, form }, json] = [slot, values[i]];
      try {
        if (json === undefined && form === "required") throw new ValueError("is missing");
        if (json === undefined) return;
        const other = oneof && oneofs.get(oneof);
        if (other) throw new ValueError(`and ${other} are both set, but the schema allows one`);
        if (oneof !== undefined) oneofs.set(oneof, name);
        MessageWriter.#writeField(slot, json, output, depth + 1, state);
        if (state.rounded?.field === "" && !WELL_KNOWN.has(this.message.name)) {
          state.rounded.field = name;
        }
      } catch (error) {
        throw WELL_KNOWN.has(this.message.name) ? error : within(name, error);
      }
    });
  }

  static #writeField(
    slot: Slot,
    json: string,
    output: ByteWriter,
    depth: number,
    state: State,
  ): void {
    const { form, number, value } = slot;
    const items = (): string[] => form === "repeated" ? itemsIn(json, "a list") : [json];
    if (value instanceof MessageWriter) {
      const messages = form === "map"
        ? value.#entriesOf(json)
        : items().map((it) => value.#split(it));
      for (const values of messages) {
        writeDelimited(number, output, (inner) => value.#writeValues(values, inner, depth, state));
      }
    } else if (form === "packed") {
      writeDelimited(number, output, (inner) => {
        for (const item of itemsIn(json, "a list")) writeScalar(value, item, inner, state);
      });
    } else if (form !== "implicit" || json !== value.zero) {
      for (const item of items()) {
        output.varint(tagOf(number, value.wireType));
        writeScalar(value, item, output, state);
      }
    }
  }

  /** For the message of a map's entries. */
  #entriesOf(json: string): Values[] {
    const [key, item] = this.message.fields.map(({ type }) => "name" in type ? type.name : "");
    return membersIn(json, "a map").map((member) => {
      // Otherwise "1" and "01" would be one entry.
      if (key !== "string" && !/^(0|-?[1-9]\d*|true|false)$/.test(member.key)) {
        throw new ValueError(`has the key ${quoteString(member.key)}, but the schema has ${key}`);
      }
      const value = valueOf(member);
      const isUnset = value === "null" && item !== "google.protobuf.Value" &&
        this.#slots[1]?.value instanceof MessageWriter;
      return [key === "string" ? quoteString(member.key) : member.key, isUnset ? undefined : value];
    });
  }
}

function writeScalar(scalar: Scalar, json: string, output: ByteWriter, state: State): void {
  scalar.write(json, output);
  if (scalar.type.kind === "float") state.rounded ??= roundingOf(json, scalar.type.bits);
}

function writeDelimited(
  number: number,
  output: ByteWriter,
  write: (inner: ByteWriter) => void,
): void {
  const inner = new ByteWriter(64);
  write(inner);
  output.varint(tagOf(number, WIRE_TYPE.bytes));
  output.varint(inner.length);
  output.append(inner.view());
}
