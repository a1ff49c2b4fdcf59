/** The forms in which another system can repeat a referenced value, or a part of it. */
import { Buffer } from "node:buffer";
import { percentDecoded } from "../../base/mod.ts";

/** The letters and digits of a text in lower case, and where each starts and ends in it. */
export type Letters = {
  readonly text: string;
  readonly starts: readonly number[];
  readonly ends: readonly number[];
};

/** An escape of URLs, JSON or HTML, or a letter or digit. */
const TOKEN =
  /%(?:25)*([\da-f]{2})|\\+u([\da-f]{4})|&#x([\da-f]{1,4});|&#(\d{1,4});|\\+[nrt]|&(?:amp|lt|gt|quot|apos);|([\p{L}\p{N}])/giu;
const LETTER = /^[\p{L}\p{N}]$/u;
const URL_PARTS = /^[a-z][a-z\d+.-]*:\/\/(?:([^]*)@)?([^/?#@]*)([^]*)$/i;
/** A shorter label of a host is shown, since messages name the system that has failed. */
const SECRET_LABEL_CHARS = 12;
/** Of a longer value, such as a bundle of certificates, only the start is encoded. */
const ENCODED_CHARS = 4_096;

/** Escapes count as the character that they stand for, so all ways to write a text give the same letters. */
export function lettersOf(text: string): Letters {
  const [starts, ends]: [number[], number[]] = [[], []];
  let letters = "";
  for (
    const { 0: token, 1: byte, 2: unit, 3: hex, 4: decimal, 5: plain, index } of text.matchAll(
      TOKEN,
    )
  ) {
    const code = decimal === undefined ? parseInt(byte ?? unit ?? hex ?? "0", 16) : Number(decimal);
    const char = plain ?? String.fromCharCode(byte !== undefined && code > 0x7f ? 0 : code);
    if (plain === undefined && !LETTER.test(char)) continue;
    letters += char.toLowerCase()[0];
    starts.push(index);
    ends.push(index + token.length);
  }
  return { text: letters, starts, ends };
}

/** The pieces of a value as they are, in Base64 and as hex. */
export function formsOf(value: string): string[] {
  return piecesOf(value).flatMap((piece) => {
    const start = piece.slice(0, ENCODED_CHARS).toWellFormed();
    const encoded = [...new Set([start, percentDecoded(start)])].flatMap((text) => [
      ...base64Of(text),
      ...base64Of(encodeURIComponent(text)),
      Buffer.from(text).toString("hex"),
      encodeURIComponent(text),
      JSON.stringify(text),
    ]);
    return [piece, ...encoded];
  });
}

/** A whole secret as a URL, a form or JSON has it. A short one has too few letters to be found in parts. */
export function escapedFormsOf(secret: string): string[] {
  const text = secret.toWellFormed();
  const inUrl = [encodeURIComponent(text), new URLSearchParams({ "": text }).toString().slice(1)];
  const inJson = JSON.stringify(text).slice(1, -1);
  return [
    secret,
    ...inUrl,
    ...inUrl.map(encodeURIComponent),
    inJson,
    inJson.replaceAll("/", "\\/"),
  ];
}

/** What the Base64 of any text with this one contains: one of three alignments, without the bits of its neighbours. */
export function base64Of(text: string): string[] {
  const bytes = Buffer.from(text);
  return [0, 1, 2].map((before) => {
    const encoded = Buffer.concat([Buffer.alloc(before), bytes]).toString("base64");
    return encoded.slice(Math.ceil(4 * before / 3), Math.floor(4 * (before + bytes.length) / 3));
  });
}

function piecesOf(value: string): string[] {
  const [, user, host, rest = ""] = URL_PARTS.exec(value) ?? [];
  if (host === undefined) return [value, ...basicCredentials(value)];
  const labels = host.split(/[.:,]/).filter(({ length }) => length >= SECRET_LABEL_CHARS);
  return [user ?? "", ...labels, rest];
}

/** `user:password` of the value of an `Authorization` header. */
export function basicCredentials(value: string): string[] {
  const encoded = /^\s*basic +([\w+/=-]+)\s*$/i.exec(value)?.[1];
  return encoded === undefined ? [] : [Buffer.from(encoded, "base64").toString()];
}
