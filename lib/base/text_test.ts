import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { decoderFor, decodeText, type EncodingChoice } from "./text.ts";

function decode(bytes: Uint8Array, choice?: EncodingChoice): string {
  return decodeText(bytes, decoderFor(bytes, choice));
}

const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");

Deno.test("the mark decides, else the option, else the charset, else UTF-8", () => {
  const both = { encoding: "windows-1250", charset: "iso-8859-1" };
  for (const marked of [Buffer.from("\ufeffŁ"), utf16("\ufeffŁ"), utf16("\ufeffŁ").swap16()]) {
    assert.equal(decode(marked, both), "Ł");
  }
  assert.equal(decode(Uint8Array.of(0xa3), both), "Ł");
  assert.equal(decode(Uint8Array.of(0xa3), { charset: "iso-8859-1" }), "£");
  assert.equal(decode(Buffer.from("Ł")), "Ł");
});

Deno.test("invalid bytes and an unknown charset are errors", () => {
  assert.throws(() => decode(Uint8Array.of(0xa3)), /^EncodingError: is not valid UTF-8$/);
  assert.throws(() => decode(utf16("\ufeff\ud800a")), /is not valid UTF-16le/);
  assert.throws(() => decode(Buffer.from("a"), { charset: "klingon" }), /charset klingon/);
});

Deno.test("UTF-16 without a mark needs its name and its byte order", () => {
  for (const text of ["id,name\n", "Привет\nмир\n", "Привет\r\n", "a\n"]) {
    const little = utf16(text);
    const big = utf16(text).swap16();
    for (const choice of [{}, { charset: "iso-8859-1" }]) {
      assert.throws(() => decode(little, choice), { likely: "utf-16le" });
      assert.throws(() => decode(big, choice), { likely: "utf-16be" });
    }
    assert.equal(decode(little, { encoding: "utf-16le" }), text);
    assert.equal(decode(big, { charset: "utf-16be" }), text);
  }
  assert.throws(() => decode(utf16("id").swap16(), { charset: "utf-16" }), { likely: "utf-16be" });
  assert.throws(() => decode(utf16("id"), { encoding: "utf-16be" }), { likely: "utf-16le" });
});

Deno.test("other text can have NULs", () => {
  for (const text of ["\0\0\0\0a\n", "a\n\0\0\0\0b\n", "one\0two\n", "a\nb\0\n"]) {
    assert.equal(decode(Buffer.from(text)), text);
  }
  assert.equal(decode(Buffer.from("a\0b\0"), { encoding: "utf-8" }), "a\0b\0");
});
