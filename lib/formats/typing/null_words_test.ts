import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { isNullWord } from "./column_survey.ts";
import { type NullMatch, NullWords } from "./null_words.ts";

const WORDS = ["NA", "-999", "néant", " x", ""];

function match(text: string): NullMatch {
  const bytes = Buffer.from(`N${text}A`);
  return new NullWords(WORDS).match(bytes, 1, bytes.length - 1);
}

Deno.test("a null word is found in bytes, and a value that only starts like one is not", () => {
  for (const text of ["NA", "-999", "néant", " x"]) assert.equal(match(text), "word", text);
  for (const text of ["N", "NAN", "N1", "-99", "-9990", "x", "néon", "Москва"]) {
    assert.equal(match(text), "other", text);
  }
});

Deno.test("a null word with any space around it is left to the converter", () => {
  const spaces = Array.from({ length: 0x10000 }, (_, i) => String.fromCharCode(i))
    .filter((it) => it.trim() === "");
  for (const text of spaces.flatMap((it) => [it, `${it}NA`, `NA${it}`])) {
    assert.ok(isNullWord(text, WORDS));
    assert.ok(new NullWords(WORDS).mayBeWord(text));
    assert.equal(match(text), "unknown", JSON.stringify(text));
  }
});

Deno.test("a text is no null word unless it starts like one", () => {
  const words = new NullWords(WORDS);
  for (const text of ["NA", "-999", "néant", " x"]) assert.ok(words.mayBeWord(text), text);
  for (const text of ["1", "x", "A"]) assert.ok(!words.mayBeWord(text), text);
});
