import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { MULTILINE_LIMITS } from "../../base/mod.ts";
import { fileOf } from "../input.ts";
import { openReader } from "../record_reader.ts";
import { joinTexts, LineJoiner } from "./line_joiner.ts";
import { type Multiline, toJoining } from "./multiline.ts";

const TRACES: Multiline = { timeoutMs: 1_000, maxBytes: MULTILINE_LIMITS.bytes };

const SAMPLES = [
  "2027-01-03 10:00:00 ERROR no payment\n\ncom.shop.Declined: order 7\n### SQL: select\n" +
  "\tat com.shop.Pay.run(Pay.java:8) ~[shop.jar:1]\n\tSuppressed: java.io.IOException\n" +
  "\t\t... 1 more\nCaused by: java.sql.SQLException: é\n  Detail: x\n\t... 9 common frames omitted",
  'Exception in thread "main" java.lang.StackOverflowError\n\tat A.f(A.java:1)',
  'ERROR:root:no payment\nTraceback (most recent call last):\n  File "a.py", line 1, in f\n    f()\n' +
  "KeyError: 1\nsecond line\n\nDuring handling of the above exception, another exception occurred:\n\n" +
  'Traceback (most recent call last):\n  File "a.py", line 3, in <module>\nshop.Declined: 7\n' +
  "DETAIL:  Key (id)=(7) exists\n\n[SQL: INSERT\nINTO t]\n(Background on this error at: x)",
  'Traceback (most recent call last):\n  File "a.py", line 1, in f\nKeyboardInterrupt',
  "panic: declined\n[signal SIGSEGV]\n\ngoroutine 7 [running]:\nmain.(*Shop).pay(0x0)\n" +
  "\t/src/a.go:9 +0x1d\ncreated by main.main in goroutine 1\n\t/src/a.go:4 +0x2\nexit status 2",
  "2027-01-03T10:00:00Z\tERROR\tno payment\nmain.pay\n\t/src/a.go:9\nruntime.main\n\t/go/proc.go:2",
  "/app/a.js:3\nthrow error;\n^\n\nTypeError: x\n    at pay (/app/a.js:3:7) {\n  code: 51\n}\n\nNode.js v22.1.0",
  "Error: Cannot find module 'x'\nRequire stack:\n- /app/a.js\n    at node:internal/main:28:49",
  "Unhandled exception. System.Exception: a\n ---> System.FormatException: b\n   at P.F()\n" +
  "--- End of stack trace from previous location ---\n   at P.Main() in /src/P.cs:line 4",
  "fail: Shop.Pay[1]\n      no payment\n      System.Exception: a\n         at P.F()",
  "Error: x\n    at f (/a.js:1:1)\n\x1b[90m    at Module.load (node:internal/loader:1:2)\x1b[39m",
  "Jan 04, 2027 1:14:06 AM Shop pay\nSEVERE: no payment\njava.io.IOException\n\tat A.f(A.java:1)",
  "Jan 04, 2027 1:14:06 AM Shop pay\nINFO: paid",
  "10:00:00 ERROR query failed\nselect 1\n  from t\njava.sql.SQLException: x\n\tat A.f(A.java:1)",
  "10:00:00 SEVERE cannot parse: \n* one\n* two\n\tat A.f(A.java:1)",
  "java.lang.RuntimeException: a;\n  nested exception is:\ncom.mail.SendException: 550\n" +
  "\tat A.f(A.java:1)\n  nested exception is:\n\tcom.mail.SendException: 551\n\tat A.g(A.java:2)",
  'Error: status 400\n{"error":"no card"}\n    at f (/a.js:1:1)',
  "Azure.RequestFailedException: no blob\nErrorCode: BlobNotFound\n   at P.F()",
  "10:00:00 ERROR Task exception was never retrieved\nfuture: <Task finished>\n" +
  'Traceback (most recent call last):\n  File "a.py", line 1, in f\nKeyError: 1',
  '--- Logging error ---\nTraceback (most recent call last):\n  File "a.py", line 1, in f\n' +
  "TypeError: x\nCall stack:\n  File \"a.py\", line 2, in g\nMessage: '%d'\nArguments: ('x',)",
];

const SINGLE_LINES = [
  "Error: no settings",
  "Starting",
  "  at noon we start",
  "ERROR no payment",
  "retrying.now",
  "  an indented banner",
  '{"level":"error"}',
  "panic: not really",
  "/etc/shop.conf:12",
  "ready",
];

function join(lines: readonly string[], options: Partial<Multiline> = {}, warn = () => {}) {
  const joiner = new LineJoiner(toJoining({ ...TRACES, ...options }, warn));
  const records: string[] = [];
  for (const text of lines) {
    joiner.add({ text, byteCount: Buffer.byteLength(text) });
    if (joiner.hasRecord) records.push(joinTexts(joiner.take()));
  }
  while (joiner.first !== undefined) records.push(joinTexts(joiner.take()));
  return records;
}

Deno.test("a trace is one record, whatever is before and after it", () => {
  const others = ["Starting", '{"level":"error"}', "10:00:00 INFO ready", ...SAMPLES];
  for (const sample of SAMPLES) {
    for (const other of others) {
      const records = [other, sample, other];
      assert.deepEqual(join(records.join("\n").split("\n")), records);
    }
  }
});

Deno.test("lines that only resemble the start of a trace stay single", () => {
  assert.deepEqual(join(SINGLE_LINES), SINGLE_LINES);
});

Deno.test("an error without frames does not take the lines up to the next trace", () => {
  const heads = ["request failed: Error: x", "NotFound: x", "error: no relation", "TypeError: x"];
  for (const first of ["TypeError: fetch failed", "no cache: Error: x", "10:00:00 WARN slow"]) {
    for (const between of ["GET /a 200 3ms", '{"level":30,"msg":"paid"}']) {
      for (const head of heads) {
        const records = [first, between, `${head}\n    at f (/a.js:1:1)`];
        assert.deepEqual(join(records.join("\n").split("\n")), records);
      }
    }
  }
});

Deno.test("a start pattern joins all other lines, also those before its first match", () => {
  const lines = ["a", "b", "[1] c", "", "d", "[2] e"];
  assert.deepEqual(join(lines, { start: "^\\[" }), ["a\nb", "[1] c\n\nd", "[2] e"]);
});

Deno.test("a limit splits a record between its lines, with a warning", () => {
  let count = 0;
  const frames = Array(5).fill("\tat A.f()");
  const records = join(["A: b", ...frames], { maxBytes: 29 }, () => void count++);
  assert.deepEqual([records.map((it) => it.split("\n").length), count], [[3, 3], 1]);
  assert.equal(join(Array(MULTILINE_LIMITS.lines + 1).fill(""), { start: "x" }).length, 2);
});

const LINES = fc.array(fc.constantFrom(...SINGLE_LINES, ...SAMPLES.join("\n").split("\n")), {
  size: "medium",
});
const OPTIONS = fc.record({
  maxBytes: fc.constantFrom(1, 80, 1_000),
  start: fc.constantFrom(undefined, "^[A-Z]"),
});

Deno.test("each line is in one record, and a restart at a record gives the same ones", async () => {
  await fc.assert(fc.property(LINES, OPTIONS, (lines, options) => {
    const records = join(lines, options);
    assert.equal(records.join("\n"), lines.join("\n"));
    const later = records.slice(records.length >> 1);
    assert.deepEqual(join(later.flatMap((it) => it.split("\n")), options), later);
  }));
});

Deno.test("a file has the records of its lines, however it grows", async () => {
  const growth = fc.integer({ min: 20, max: 400 });
  const lineBreak = fc.constantFrom("\n", "\r\n");
  await fc.assert(
    fc.property(LINES, OPTIONS, growth, lineBreak, async (given, options, step, end) => {
      const lines = ["First", ...given.filter(Boolean)];
      const bytes = Buffer.from(lines.join(end));
      let size = 5;
      const file = {
        ...fileOf(bytes),
        read: (at: number, count: number) => fileOf(bytes.subarray(0, size)).read(at, count),
      };
      const multiline = { ...TRACES, ...options };
      const reader = await openReader(file, { name: "", format: "text", skipRows: 0, multiline });
      const records: string[] = [];
      for (let isWhole = false; !isWhole; size += step) {
        isWhole = size >= bytes.length;
        for (let read; (read = await reader.read(isWhole ? "final" : "growing")).length > 0;) {
          for (const { payload } of read) records.push(JSON.parse(`${Buffer.from(payload)}`).line);
        }
      }
      assert.deepEqual(records, join(lines, options));
    }),
  );
});
