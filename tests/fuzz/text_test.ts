import assert from "node:assert/strict";
import { Buffer, isUtf8 } from "node:buffer";
import { compilePattern, patternError, readIso } from "../../lib/model/expressions/mod.ts";
import {
  describeJsonError,
  InvalidJsonError,
  isJson,
  JsonObject,
} from "../../lib/model/record/mod.ts";
import { transform } from "../../lib/steps/fixtures_test.ts";
import { FileError } from "../../lib/formats/file_text.ts";
import { openReader } from "../../lib/formats/record_reader.ts";
import { PARSE } from "../../lib/transforms/parse.ts";
import { fuzz } from "./fuzz.ts";

const JSON_TEXTS = [
  '{"a":1.50,"b":{"c":[{"d":"x\\n\\u00e9"},{"d":null}]},"e":"é😀", "a" : [ ]}',
  '{"id":12345678901234567890,"b":{"c":true},"f":-1e-7}',
];

const FILES = {
  csv: ['id,name,note\r\n1,"Doe, ""J""","a\nb"\r\n2,é,\r\n', "\ufeffa;b\n1,5;x\n"],
  jsonl: [`${JSON_TEXTS.join("\n")}\n`],
  json: ["\n", "\r\n"].map((end) => `[${end}${JSON_TEXTS.join(`,${end}`)}${end}]`),
} as const;

/** The first read gets `firstBytes`, and later ones three bytes or the rest of a record. */
async function readFile(bytes: Buffer, format: string, firstBytes = Infinity): Promise<string[]> {
  const read = (at: number, count: number) =>
    Promise.resolve(
      bytes.subarray(at, at + (at === 0 && count > 4_096 ? Math.min(firstBytes, count) : count)),
    );
  const options = { format, name: "", ...firstBytes < Infinity && { readBytes: 3 } } as never;
  const reader = await openReader({ read, readSize: () => Promise.resolve(bytes.length) }, options);
  const texts: string[] = [];
  for (let records; (records = await reader.read("final")).length > 0;) {
    for (const { payload, error } of records) {
      texts.push(error ? "error" : `${Buffer.from(payload)}`);
    }
    assert.ok(texts.length <= bytes.length, "more records than bytes");
  }
  return texts;
}

for (const [format, samples] of Object.entries(FILES)) {
  fuzz(`files of ${format}`, {
    samples,
    errors: [FileError],
    async parse(input) {
      const whole = await readFile(input, format);
      for (const text of whole) if (text !== "error") JSON.parse(text);
      // Where a read ends must not matter. The encoding is detected from the first one.
      if (input.length > 1_000 || !isUtf8(input) || input.includes(0)) return;
      const inParts = await readFile(input, format, 8 + input.length % 23);
      // A broken line of JSON can be cut into several dead letters.
      if (format === "csv" || !whole.includes("error")) assert.deepEqual(inParts, whole);
    },
  });
}

fuzz("editing JSON", {
  samples: JSON_TEXTS,
  errors: [InvalidJsonError],
  parse(input) {
    const text = input.toString();
    if (!isJson(text)) assert.notEqual(describeJsonError(text), "");
    const object = JsonObject.parse(text);
    if (object === undefined) return;
    object.edit("b.c.d", (value) => value);
    if (isJson(text)) assert.deepEqual(JSON.parse(`${object}`), JSON.parse(text));
    object.rename("b.c", "z");
    object.set("new.field", "1");
    if (isJson(text)) JSON.parse(`${object}`);
  },
});

const LINES = [
  [
    "access_log",
    '203.0.113.7 - bo [17/Dec/2026:10:00:01 +0100] "GET /a?b=\\"c HTTP/1.1" 200 512 "-" "curl/8"',
  ],
  ["logfmt", 'level=info msg="a \\"b\\" c" empty= flag n=1'],
  ["csv", '7,"Doe, ""J""",'],
  [{ decimal: "," }, "-1.234,56"],
  ["timestamp", "2026-12-17T10:00:01.123456+01:00"],
  [{ timestamp: "%d %b %Y %I:%M:%S.%f %p %z" }, "17 Dec 2026 10:00:01.5 PM +0100"],
] as const;

for (const [as, line] of LINES) {
  fuzz(`parse as ${JSON.stringify(as)}`, {
    samples: [line],
    async parse(input) {
      const [result] = await transform(PARSE, { line: as }, { line: input.toString() });
      assert.ok(result?.startsWith("{") ? isJson(result) : result?.includes("line"), result);
    },
  });
}

fuzz("time patterns", {
  samples: ["%Y-%m-%d %H:%M:%S.%f%z", "%a, %d %b %y %T %Z", "%F %%", "%s"],
  parse(input) {
    const pattern = input.toString();
    if (patternError(pattern) !== undefined) return;
    for (const text of ["2026-12-17 10:00:01.5+0100", "1".repeat(99), " ".repeat(99)]) {
      compilePattern(pattern)(text);
    }
    readIso(pattern);
  },
});

Deno.test("a JSON array with CRLF is read wherever a read ends", async () => {
  const file = Buffer.from('[\r\n{"a":1},\r\n\r\n2,\r\n"b"\r\n]\r\n');
  for (let firstBytes = 8; firstBytes < file.length; firstBytes++) {
    assert.deepEqual(await readFile(file, "json", firstBytes), ['{"a":1}', "2", '"b"']);
  }
});
