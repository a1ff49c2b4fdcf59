/** Streams the XML of a part. Prefixes are dropped, so the transitional and strict namespaces are the same. */
/// <reference path="./packages.d.ts" />
import type { Buffer } from "node:buffer";
import { Parser } from "saxen";
import { encodingOfMark, STEP_LIMITS } from "../../base/mod.ts";
import { damaged } from "./archive.ts";

/** Their values still need `decodeXml`. */
export type Attributes = Readonly<Record<string, string | undefined>>;

export type XmlHandler = {
  open(name: string, attributes: () => Attributes): void;
  close?(name: string): void;
  text?(text: string): void;
};

const ENTITIES: Readonly<Record<string, string>> = {
  amp: "&",
  lt: "<",
  gt: ">",
  quot: '"',
  apos: "'",
};

/** Yields after each piece of the part. Throws FileError. */
export async function* parseXml(
  part: string,
  pieces: AsyncIterable<Buffer>,
  handler: XmlHandler,
): AsyncGenerator<void> {
  const parser = new Parser();
  /** Since the last tag. The parser keeps them. */
  let pendingBytes = 0;
  let getAttributes: () => Attributes | false = () => false;
  const attributes = (): Attributes => getAttributes() || fail("an attribute is not valid");
  const fail = (cause: string): never => {
    throw damaged(`${part}: ${cause}`);
  };
  parser.on("openTag", (name, get) => {
    pendingBytes = 0;
    getAttributes = get;
    handler.open(localName(name), attributes);
  });
  parser.on("closeTag", (name) => handler.close?.(localName(name)));
  parser.on("text", (text) => handler.text?.(decodeXml(text)));
  parser.on("cdata", (text) => handler.text?.(text));
  parser.on("error", ({ message }) => fail(message));
  let decoder: TextDecoder | undefined;
  for await (const bytes of pieces) {
    decoder ??= new TextDecoder(encodingOfMark(bytes), { fatal: true });
    pendingBytes += bytes.length;
    if (pendingBytes > STEP_LIMITS.sourceRecordBytes) fail("a value is too long");
    parser.write(decode(decoder, bytes) ?? fail(`it is not valid ${decoder.encoding}`));
    yield;
  }
  parser.end();
}

function decode(decoder: TextDecoder, bytes: Buffer): string | undefined {
  try {
    return decoder.decode(bytes, { stream: true });
  } catch {
    return undefined;
  }
}

/** The decoder of saxen cuts characters beyond U+FFFF. */
export function decodeXml(text: string): string {
  if (!text.includes("&") && !text.includes("\r")) return text;
  return text.replaceAll(
    /\r\n?|&(?:#(\d+|x[\da-f]+)|([a-z]+));/gi,
    (all, digits?: string, name?: string) => {
      if (name !== undefined) return Object.hasOwn(ENTITIES, name) ? ENTITIES[name] as string : all;
      if (digits === undefined) return "\n";
      const code = Number(`0${digits}`);
      return code <= 0x10ffff ? String.fromCodePoint(code) : all;
    },
  );
}

function localName(name: string): string {
  const colon = name.indexOf(":");
  return colon < 0 ? name : name.slice(colon + 1);
}

/** Collects a shared or inline string: its runs, without their phonetic guides. */
export class RichText {
  #text = "";
  /** The current `t`. An escape cannot span two of them. */
  #run = "";
  #isInText = false;
  #isPhonetic = false;

  open(name: string): void {
    if (name === "rPh") this.#isPhonetic = true;
    else if (name === "t") this.#isInText = !this.#isPhonetic;
  }

  close(name: string): void {
    if (name === "rPh") this.#isPhonetic = false;
    else if (name === "t") {
      this.#isInText = false;
      this.#text += unescapeText(this.#run);
      this.#run = "";
    }
  }

  add(text: string): void {
    if (this.#isInText) this.#run += text;
  }

  take(): string {
    const text = this.#text;
    this.#text = "";
    return text;
  }
}

/** A workbook writes what XML cannot hold as `_x000D_`. */
export function unescapeText(text: string): string {
  if (!text.includes("_x")) return text;
  return text.replaceAll(
    /_x([\da-fA-F]{4})_/g,
    (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
