import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { type Frame, Framer, withoutLength } from "./frames.ts";
import type { Options } from "./options.ts";

/** A frame with an error starts with `!`. The limit is 8 bytes. */
function cut(
  chunks: Iterable<string>,
  format: Options["format"] = "syslog",
  isOrderly = true,
): string[] {
  const framer = new Framer(8, format);
  const show = ({ bytes, error }: Frame): string => `${error ? "!" : ""}${bytes}`;
  const frames = [...chunks].flatMap((it) => Array.from(framer.add(Buffer.from(it)), show));
  return [...frames, ...framer.end(isOrderly).map(show)];
}

Deno.test("a message ends with its line, or has a length before it", () => {
  const input = "a\r\n\n6 <1>a\nb5 <1>c\n12 cats\nend";
  assert.deepEqual(cut([input]), ["a", "", "<1>a\nb", "<1>c", "12 cats", "end"]);
  assert.deepEqual(cut(["3 <1>a\n"], "text"), ["3 <1>a"]);
  assert.deepEqual(cut(["502 <b>\n<1>a\n3 <4\n"]), ["502 <b>", "<1>a", "3 <4"]);
});

Deno.test("a length counts before rsyslog's word for a bad priority", () => {
  const input = "8 <invld>a4 <1>b";
  for (const chunks of [[input], input]) assert.deepEqual(cut(chunks), ["<invld>a", "<1>b"]);
});

Deno.test("a datagram loses only a length that is its own", () => {
  const strip = (text: string) => withoutLength(Buffer.from(text)).toString();
  assert.deepEqual(["5 <1>é", "4 <1>é", "3 abc"].map(strip), ["<1>é", "4 <1>é", "3 abc"]);
});

Deno.test("a message above the limit costs only itself", () => {
  assert.deepEqual(cut("abcdefgh\r\nabcdefghi\nb\n"), ["abcdefgh", "!abcdefgh", "b"]);
  assert.deepEqual(cut(`30 <1>${"x".repeat(25)}\nx4 <1>b`), ["!<1>xxxxx", "<1>b"]);
  assert.deepEqual(cut(`999999999 <191>${"x".repeat(99)}`), ["!<191>xxx"]);
});

Deno.test("a message that is cut off is an error", () => {
  assert.deepEqual(cut(["7 <1>a"]), ["!7 <1>a"]);
  assert.deepEqual(cut(["a\nb"], "syslog", false), ["a", "!b"]);
});

Deno.test("the frames do not depend on the chunks", async () => {
  const token = fc.constantFrom(..."190 <>\n\r\0", "3 <", "4 <1>", "12 <13>", "abcd");
  await fc.assert(
    fc.property(
      fc.array(token, { size: "medium" }),
      fc.constantFrom("syslog", "json", "text"),
      (tokens, format) => {
        const whole = cut([tokens.join("")], format);
        assert.deepEqual(cut(tokens, format), whole);
        assert.deepEqual(cut(tokens.join(""), format), whole);
      },
    ),
    { numRuns: 300 },
  );
});

Deno.test("a null character ends a syslog message without a length", () => {
  const input = "<1>a\0<1>b\n\0<1>far too long\0" + "6 <1>c\0d";
  assert.deepEqual(cut(input), ["<1>a", "<1>b", "", "!<1>far t", "<1>c\0d"]);
  assert.deepEqual(cut("a\0b\n", "text"), ["a\0b"]);
});

Deno.test("a null character ends the JSON of GELF", () => {
  assert.deepEqual(cut('{"a":1}\0{"a":2}\n\0{}\0', "json"), ['{"a":1}', '{"a":2}', "", "{}"]);
});
