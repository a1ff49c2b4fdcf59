import assert from "node:assert/strict";
import { SOCKET } from "../../connectors/socket/source.ts";
import { parseSyslog } from "./syslog.ts";

const NOW_MS = Date.parse("2027-01-01T00:00:00Z");

/** Returns the parts that are not null. */
function parse(text: string, zone?: string): string {
  return JSON.stringify(Object.values(parseSyslog(text, zone, NOW_MS)).filter((it) => it !== null));
}

Deno.test("the message of the manual gives the record of the manual", () => {
  const [, text = "", json = ""] = /`(<28>.*?)` becomes:\s+```json(.*?)```/s.exec(SOCKET.details)!;
  assert.equal(
    JSON.stringify(parseSyslog(text, undefined, NOW_MS)),
    JSON.stringify(JSON.parse(json)),
  );
});

Deno.test("structured data has escapes, repeats and any names", () => {
  assert.equal(
    parse('<0>1 - - - - - [__proto__ a="\\"\\]\\\\\\n" a="2"][b] \ufeff[c]\n'),
    String.raw`["kern","emerg",{"__proto__":{"a":["\"]\\\\n","2"]},"b":{}},"[c]\n"]`,
  );
  assert.equal(parse("<191>1 - - - - - -"), '["local7","debug",""]');
});

Deno.test("a time of RFC 3164 gets its zone and year, and host and tag are optional", () => {
  const start = '["user","notice","2026-12-31T23:59:58Z"';
  assert.equal(parse("<13>Dec 31 23:59:58 ::1 a/b[7]: c: d"), `${start},"::1","a/b","7","c: d"]`);
  assert.equal(parse("<13>Jan  1 00:59:58 cron: a", "Europe/Berlin"), `${start},"cron","a"]`);
  assert.equal(parse("<13>2026-12-31T23:59:58Z web a b"), `${start},"web","a b"]`);
});

Deno.test("what fits no RFC stays in the message", () => {
  for (const text of ["plain", "<192>a", "Feb 30 00:00:00 a", "1 2026-13-01T00:00:00Z a - - - -"]) {
    assert.equal(parse(text), JSON.stringify([text]));
  }
  assert.equal(parse("<13>1 - web - - - [a b] c"), '["user","notice","web","[a b] c"]');
});

Deno.test("a year, an IPv6 host and a time that the clocks skip keep the header whole", () => {
  assert.equal(parse("Nov  5 14:01:20 2025 h a: b"), '["2025-11-05T14:01:20Z","h","a","b"]');
  assert.equal(parse("Nov  5 14:01:20 fe80:: a: b"), '["2026-11-05T14:01:20Z","fe80::","a","b"]');
  assert.equal(
    parse("Mar 29 02:30:20 h a: b", "Europe/Berlin"),
    '["2026-03-29T01:30:20Z","h","a","b"]',
  );
});
