/** The levels and values of a data page. */
import { isUtf8 } from "node:buffer";
import type { SchemaElement } from "hyparquet";
import { readDataPage } from "hyparquet/src/datapage.js";
import { readPlain } from "hyparquet/src/plain.js";
import {
  type CellRows,
  MARKED_CELL,
  PLAIN_CELL,
  SPECIAL_BYTES,
  specialIn,
} from "../../model/record/mod.ts";
import type { PageHeader } from "./page_header.ts";
import type { WriteUsual } from "./usual_values.ts";
import type { ToJson } from "./values.ts";

/** What the pages of a column share, in all row groups. */
export type Column = {
  readonly element: SchemaElement;
  readonly toJson: ToJson;
  readonly writeUsual?: WriteUsual | undefined;
  /** Whether its values are UTF-8, and become JSON strings. */
  readonly isString: boolean;
  /** The highest levels. */
  readonly definition: number;
  readonly repetition: number;
};

export type Values = ArrayLike<unknown> | ByteArrays;

export type PageValues = {
  readonly definitions: Uint16Array;
  readonly repetitions: Uint16Array;
  readonly values: Values;
  /** In place of `values`, in a column with a dictionary. */
  readonly indexes: Uint32Array | undefined;
};

export const NO_LEVELS: Uint16Array = new Uint16Array();
const LENGTH_BYTES = 4;
/** Four bytes of ASCII have none of these. */
const HIGH_BITS = 0x80808080 | 0;

export function decodePage(
  bytes: Uint8Array,
  header: PageHeader,
  column: Column,
  unpack: (bytes: Uint8Array, length: number) => Uint8Array,
): PageValues {
  const { kind, count, encoding, fullSize } = header;
  const page = kind === "data" ? unpack(bytes, fullSize) : bytes;
  let at = 0;
  const readLevels = (max: number, length: number | undefined, encoding: string): Uint16Array => {
    if (max === 0) {
      at += length ?? 0;
      return NO_LEVELS;
    }
    if (encoding !== "RLE") throw new Error(`levels in ${encoding} are not supported`);
    const start = length === undefined ? at + LENGTH_BYTES : at;
    at = start + (length ?? lengthAt(page, at));
    return readRuns(page, start, at, 32 - Math.clz32(max), new Uint16Array(count));
  };
  const { definition, repetition, element } = column;
  const repetitions = readLevels(repetition, header.repetitionBytes, header.repetitionEncoding);
  const definitions = readLevels(definition, header.definitionBytes, header.definitionEncoding);
  let valueCount = count;
  for (let i = 0; i < definitions.length; i++) if (definitions[i] !== definition) valueCount--;
  if (valueCount === 0) return { definitions, repetitions, values: [], indexes: undefined };
  const isPacked = kind === "data2" && header.isCompressed;
  const data = isPacked ? unpack(page.subarray(at), fullSize - at) : page;
  if (isPacked) at = 0;
  if (encoding === "RLE_DICTIONARY" || encoding === "PLAIN_DICTIONARY") {
    const indexes = readRuns(data, at + 1, data.length, data[at] ?? 0, new Uint32Array(valueCount));
    return { definitions, repetitions, values: [], indexes };
  }
  let values: Values;
  if (encoding === "PLAIN") values = plainValues(data.subarray(at), column, valueCount);
  else if (encoding === "RLE") {
    const start = at + LENGTH_BYTES;
    const bits = readRuns(data, start, start + lengthAt(data, at), 1, new Uint16Array(valueCount));
    values = Array.from(bits, Boolean);
  } else {
    // A copy, since the library can read beyond a view. As a required column, the page has no levels.
    values = readDataPage(
      data.slice(at),
      { num_values: valueCount, encoding } as never,
      { type: element.type, element, schemaPath: [] } as never,
    ).dataPage;
  }
  return { definitions, repetitions, values, indexes: undefined };
}

export function plainValues(bytes: Uint8Array, { element }: Column, count: number): Values {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (element.type === "BYTE_ARRAY") return new ByteArrays(bytes, view, count);
  const reader = { view, offset: 0 };
  const values = readPlain(reader, element.type as never, count, element.type_length);
  if (reader.offset > bytes.length) throw new Error("its values end early");
  return values;
}

/** Values that follow their lengths. The library makes an object of each. */
export class ByteArrays {
  /** Of each length, and the end. */
  readonly #starts: Uint32Array;

  constructor(
    private readonly bytes: Uint8Array,
    private readonly view: DataView,
    readonly length: number,
  ) {
    const starts = this.#starts = new Uint32Array(length + 1);
    let at = 0;
    for (let i = 1; i <= length; i++) {
      at += LENGTH_BYTES + view.getUint32(at, true);
      if (at > bytes.length) throw new Error("its values end early");
      starts[i] = at;
    }
  }

  at(index: number): Uint8Array | undefined {
    if (!(index < this.length)) return undefined;
    return this.bytes.subarray(this.#startOf(index), this.#starts[index + 1]);
  }

  /** Adds the cell of a string. Returns false, and adds nothing, if there is no such value or it is not UTF-8. */
  addString(index: number, rows: CellRows): boolean {
    if (!(index < this.length)) return false;
    const { view: from } = this;
    const start = this.#startOf(index);
    const end = this.#starts[index + 1] as number;
    rows.reserve(end - start);
    const { view: to } = rows;
    const shift = rows.size - start;
    let bits = 0;
    let special = 0;
    let at = start;
    for (; at + 4 <= end; at += 4) {
      const word = from.getInt32(at, true);
      to.setInt32(at + shift, word, true);
      bits |= word;
      special |= specialIn(word);
    }
    for (; at < end; at++) {
      const byte = from.getUint8(at);
      to.setUint8(at + shift, byte);
      bits |= byte;
      special |= SPECIAL_BYTES[byte] as number;
    }
    if ((bits & HIGH_BITS) !== 0 && !isUtf8(this.bytes.subarray(start, end))) return false;
    rows.endCell(special === 0 ? PLAIN_CELL : MARKED_CELL, end + shift);
    return true;
  }

  #startOf(index: number): number {
    return (this.#starts[index] as number) + LENGTH_BYTES;
  }
}

function lengthAt(bytes: Uint8Array, at: number): number {
  if (at + LENGTH_BYTES > bytes.length) throw new Error("its runs end early");
  let length = 0;
  for (let i = LENGTH_BYTES - 1; i >= 0; i--) length = 256 * length + (bytes[at + i] as number);
  return length;
}

/** The hybrid of run-length and bit packing. In the library, a damaged length can exhaust the memory. */
function readRuns<T extends Uint16Array | Uint32Array>(
  bytes: Uint8Array,
  from: number,
  to: number,
  width: number,
  values: T,
): T {
  const limit = Math.min(to, bytes.length);
  let at = from;
  const next = () => {
    if (at >= limit || width > 32) throw new Error("its runs end early");
    return bytes[at++] as number;
  };
  for (let i = 0; i < values.length && width > 0;) {
    let head = 0;
    for (let [byte, scale] = [0x80, 1]; byte >= 0x80; scale *= 0x80) {
      head += ((byte = next()) & 0x7f) * scale;
    }
    const isPacked = head % 2 === 1;
    const end = Math.min(values.length, i + Math.floor(head / 2) * (isPacked ? 8 : 1));
    if (!(end >= i)) throw new Error("a run is too long");
    if (!isPacked) {
      let value = 0;
      for (let shift = 0; shift < width; shift += 8) value |= next() << shift;
      values.fill(value, i, i = end);
    }
    if (i === end) continue;
    const byteCount = Math.ceil((end - i) * width / 8);
    if (at + byteCount > limit) throw new Error("its runs end early");
    unpackBits(bytes, at, width, values, i, i = end);
    at += byteCount;
  }
  return values;
}

/** Sets the values from `from` up to and excluding `to`. Each has `width` bits, the lowest first. */
function unpackBits(
  bytes: Uint8Array,
  start: number,
  width: number,
  values: Uint16Array | Uint32Array,
  from: number,
  to: number,
): void {
  const mask = -1 >>> 32 - width;
  let at = start;
  // The bits of the last byte that no value has taken yet.
  let rest = 0;
  let restCount = 0;
  for (let i = from; i < to; i++) {
    let value = rest;
    let count = restCount;
    let byte = rest << 8 - restCount;
    for (; count < width; count += 8) {
      byte = bytes[at++] as number;
      value |= byte << count;
    }
    values[i] = value & mask;
    restCount = count - width;
    rest = byte >> 8 - restCount;
  }
}
