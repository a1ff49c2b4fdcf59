/** Objects that are being filled, and are completed together. */
import { Buffer } from "node:buffer";
import { CellRows, measureJson } from "../../model/record/mod.ts";
import type { Encoder, Part } from "../output.ts";
import { packCells, packLines, unpackParts } from "./object_parts.ts";
import { Spool } from "./spool.ts";

export type OpenObject = {
  /** A prefix or path. */
  readonly target: string;
  readonly encoder: Encoder;
  /** See `Placed`. */
  readonly pathTypes: string;
  /** Called before the complete object is encoded. */
  readonly onEncode: () => void;
  /** Of its lines. */
  bytes: number;
  /** Its size for each byte of its lines; undefined until it is measured. */
  ratio: number | undefined;
  /** Lines that are not in the spool yet. */
  texts: string[];
};

const SAMPLE_BYTES = 4 * 1024 ** 2;
const NEWLINE = Uint8Array.of(0x0a);

/** What the rows would add to `OpenObject.bytes` as lines. */
export function countLineBytes(rows: CellRows): number {
  return measureJson(rows).reduce((sum, length) => sum + length + 1, 0);
}

export class OpenObjects {
  readonly byKey = new Map<string, OpenObject>();
  readonly #spool: Spool<OpenObject>;

  constructor(folder: string | undefined) {
    this.#spool = new Spool(folder);
  }

  add(object: OpenObject, line: string | Uint8Array): void {
    object.bytes += line.length + 1;
    if (typeof line === "string") return void object.texts.push(line);
    this.#pack(object);
    this.#spool.add(object, packLines(Buffer.concat([line, NEWLINE])));
  }

  /** `bytes`: what the rows add to the size of the object. */
  addCells(object: OpenObject, rows: CellRows, bytes: number): void {
    object.bytes += bytes;
    this.#pack(object);
    this.#spool.add(object, packCells(rows));
  }

  /** After each call: a line can be a slice of a much larger string. Throws if the disk fails. */
  async save(): Promise<void> {
    for (const object of this.byKey.values()) this.#pack(object);
    await this.#spool.spill();
  }

  /** Encodes the beginning of the object, and returns its `ratio`. */
  async measure(object: OpenObject): Promise<number> {
    this.#pack(object);
    const parts = this.#read(object);
    let [given, encoded] = [0, 0];
    async function* sample(): AsyncGenerator<Part> {
      for await (const part of parts) {
        given += part instanceof CellRows ? countLineBytes(part) : part.length;
        yield part;
        if (given >= SAMPLE_BYTES) return;
      }
    }
    for await (const { length } of object.encoder.encode(sample())) encoded += length;
    return encoded / Math.max(1, given);
  }

  /** The bytes of the complete object. */
  encode(object: OpenObject): AsyncIterable<Uint8Array> {
    this.#pack(object);
    object.onEncode();
    return object.encoder.encode(this.#read(object), object.pathTypes);
  }

  close(): Promise<void> {
    return this.#spool.close();
  }

  #read(object: OpenObject): AsyncGenerator<Part> {
    return unpackParts(this.#spool.read(object), (parts) => this.#spool.release(parts));
  }

  #pack(object: OpenObject): void {
    if (object.texts.length === 0) return;
    object.texts.push("");
    this.#spool.add(object, packLines(object.texts.join("\n")));
    object.texts = [];
  }
}
