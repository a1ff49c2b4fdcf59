import assert from "node:assert/strict";
import { systemClock } from "../base/system.ts";
import { call, record, testContext } from "../steps/fixtures_test.ts";
import { openStep } from "../engine/catalog/open_step.ts";
import { checkOptions, validateOptions } from "../steps/options/parse_options.ts";
import { PARSE } from "./parse.ts";
import { parseAccessLog } from "./parse_lines.ts";

const clock = { ...systemClock, wall: () => Date.parse("2027-01-02T00:00:00Z") };

async function assertParses(
  cases: readonly (readonly [format: unknown, value: unknown, expected: string | RegExp])[],
): Promise<void> {
  for (const [format, value, expected] of cases) {
    const step = openStep(PARSE, { a: format }, testContext({ clock }));
    const [result = ""] = await call(step, [record({ a: value })]);
    if (expected instanceof RegExp) assert.match(result, expected);
    else assert.equal(result.replaceAll('"', ""), `{a:${expected}}`);
  }
}

Deno.test("numbers and booleans are read as people and databases write them", () =>
  assertParses([
    ["number", ".5", "0.5"],
    ["number", "-.5e3", "-0.5e3"],
    ["number", "5.", "5"],
    ["number", ".", /is not a number$/],
    ["number", "1,234", /with { decimal: "," } or { decimal: "." }$/],
    [{ decimal: "," }, "1,5", "1.5"],
    [{ decimal: "," }, "-1.234,56", "-1234.56"],
    [{ decimal: "," }, "1\u202f234\u202f567,50", "1234567.50"],
    [{ decimal: "," }, "1.5", /is not a number with the decimal mark ","/],
    [{ decimal: "," }, "0.123", /is not a number/],
    [{ decimal: "," }, "1,234.56", /is not a number/],
    [{ decimal: "." }, "1,234.56", "1234.56"],
    [{ decimal: "." }, "12,34,567.5", "1234567.5"],
    [{ decimal: "." }, "1,5", /is not a number/],
    ["boolean", "t", "true"],
    ["boolean", "F", "false"],
  ]));

Deno.test("amounts keep their sign and lose their currency", () =>
  assertParses([
    ...Object.entries({
      ...{ "12,50-": "-12.50", "(33,52)": "-33.52", "−5,5": "-5.5", "1,44 €": "1.44" },
      ...{
        "-€ 1.234,5": "-1234.5",
        "EUR -3": "-3",
        "12,-": "12",
        "R$ 7,00": "7.00",
        "5,1- kr.": "-5.1",
      },
    }).map(([text, number]) => [{ decimal: "," }, text, number] as const),
    ...["(-5)", "-5-", "(5", "5 %", "5 k€", "5 MIO", "50 ¢", "5-6", "€", "1 € 2", "5 CR", "$5 €"]
      .map((text) => [{ decimal: "," }, text, /is not a number/] as const),
    [{ decimal: "." }, "($1,234.50)", "-1234.50"],
    [{ decimal: "." }, "Fr. 12.–", "12"],
    ["number", "−5", "-5"],
    ["number", "$5.5", /name its decimal mark with { decimal: "." }$/],
  ]));

Deno.test("nulls names the values that become null", () =>
  assertParses([
    [{ decimal: ",", nulls: ["N/A", null] }, " n/a", "null"],
    [{ decimal: ",", nulls: ["N/A", null] }, "NULL", "null"],
    [{ decimal: ",", nulls: ["N/A"] }, "1,5", "1.5"],
    [{ format: "number", nulls: [-999] }, -999, "null"],
    [{ format: "timestamp", nulls: [0] }, 1797501600, "2026-12-17T10:00:00.000Z"],
    [{ format: "text", nulls: ["-"] }, "a-b", "a-b"],
    ["number", "-999", "-999"],
    ["number", "N/A", /is not a number/],
  ]));

Deno.test("a date is the day that is written", () =>
  assertParses([
    [{ date: "%d.%m.%y" }, "15.12.26", "2026-12-15"],
    [{ date: "%d.%m.%y", zone: "Europe/Berlin" }, "15.12.26", "2026-12-15"],
    [{ date: "%F %R%z", zone: "Europe/Berlin" }, "2026-12-15 23:30Z", "2026-12-16"],
    [{ date: "%Y%m%d" }, 20261215, "2026-12-15"],
    [{ date: "%d.%m.%y" }, "30.02.26", /is not a date like %d.%m.%y$/],
    ["date", "2026-12-15T23:30:00-05:00", "2026-12-15"],
    ["date", "15.12.26", /is not a date; name its format/],
  ]));

Deno.test("access_log puts no value into the field of another", () => {
  const line = (start: string) => `${start} [01/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 5`;
  return assertParses([
    ...Object.entries({
      "shop.example:443 203.0.113.7 - -":
        /"client":"203.0.113.7","identity":null,"user":null,.*"host":"shop.example:443"}/,
      "2001:db8::1 - Jane Doe":
        /"client":"2001:db8::1","identity":null,"user":"Jane Doe",.*"extra":null}/,
      "a.example ident 7": /"client":"a.example","identity":"ident","user":"7"/,
    }).map(([start, fields]) => ["access_log", line(start), fields] as const),
    ...[
      ...["Mar  1 10:00:00 web nginx: 203.0.113.7 - -", "203.0.113.7, 10.0.0.1 - -"],
      ...["203.0.113.7 10.0.0.1 - -", "- 203.0.113.7 - -", "a.log:203.0.113.7 - -"],
      ...["203.0.113.7 - - shop.example", "shop.example 203.0.113.7 -"],
    ].map((start) => ["access_log", line(start), /is not in the common or combined/] as const),
  ]);
});

Deno.test("in logfmt, a word replaces no value, and single quotes hold one", () =>
  assertParses([
    ["logfmt", "level=error msg=no such level", "{level:error,msg:no,such:true}"],
    ["logfmt", "req='GET /a' msg='it's \\'ok\\'' b='YQ=='", "{req:GET /a,msg:it's 'ok',b:YQ==}"],
    ["logfmt", "era='90s a='b c'", "{era:'90s,a:b c}"],
  ]));

Deno.test("in logfmt, escapes of bytes and of characters can share a value", () =>
  assertParses([
    ["logfmt", String.raw`a="\x41\u00e9\U0001f600\ud83d\ude00"`, "{a:Aé😀😀}"],
  ]));

Deno.test("in an access log, the escape of a character stays text", () => {
  const line = String.raw`::1 - - [01/Mar/2026:10:00:00 +0000] "GET /\u0000\x41 HTTP/1.1" 200 5`;
  const { values } = parseAccessLog(line) as { values: readonly string[] };
  assert.ok(values.includes(JSON.stringify(String.raw`/\u0000A`)), `${values}`);
});

Deno.test("timestamps keep their instant and digits, and ambiguous digits are refused", () =>
  assertParses([
    ["timestamp", "2026-03-01 10:00:00+00", "2026-03-01T10:00:00.000Z"],
    ["timestamp", "2026-03-01 10:00:00.123456+05:30", "2026-03-01T04:30:00.123456Z"],
    ["timestamp", "2026-03-01 10:00:00,123", "2026-03-01T10:00:00.123Z"],
    ["timestamp", "2026-03-01 10:00:00.5 UTC", "2026-03-01T10:00:00.500Z"],
    ["timestamp", "2026-03-01 24:00", "2026-03-02T00:00:00.000Z"],
    ["timestamp", "2026-03-01 24:30", /is not a timestamp/],
    ["timestamp", "1797501600.25", "2026-12-17T10:00:00.250Z"],
    ["timestamp", "946684800000", "2000-01-01T00:00:00.000Z"],
    ...["2026", "46037", "20261217", "2026030110", "202603011000", "260301100000"].map((text) =>
      ["timestamp", text, /is not a timestamp; name its format/] as const
    ),
    [{ zone: "Europe/Berlin" }, "2026-07-01 12:00", "2026-07-01T10:00:00.000Z"],
    [{ zone: "America/Chicago" }, "2026-01-01 12:00 CST", "2026-01-01T18:00:00.000Z"],
    [{ zone: "Asia/Shanghai" }, "2026-01-01 12:00 CST", "2026-01-01T04:00:00.000Z"],
    [{ zone: "Europe/Berlin" }, "2026-10-25 02:30 CET", "2026-10-25T01:30:00.000Z"],
    [{ zone: "Europe/Berlin" }, "2026-07-01 12:00Z", "2026-07-01T12:00:00.000Z"],
    [{ zone: "Europe/Berlin" }, "2026-10-25 02:30", "2026-10-25T00:30:00.000Z"],
    [{ zone: "Europe/Berlin" }, "2026-03-29 02:30", /does not exist in Europe\/Berlin/],
    [
      { timestamp: "%F %R", zone: "America/New_York" },
      "2026-01-01 20:00",
      "2026-01-02T01:00:00.000Z",
    ],
  ]));

Deno.test("patterns mean what they mean to strptime", () =>
  assertParses(([
    ["%d/%m/%Y", "01/03/26", /is not a timestamp like/],
    ["%d/%m/%y", "01/03/26", "2026-03-01T00:00:00.000Z"],
    ["%b %e %T", "Mar  1 10:00:00", "2026-03-01T10:00:00.000Z"],
    ["%b %e %T", "Jan  3 10:00:00", "2027-01-03T10:00:00.000Z"],
    ["%b %e %T", "Feb 29 10:00:00", "2024-02-29T10:00:00.000Z"],
    ["%F %R %Z", "2026-03-01 10:00 CET", "2026-03-01T09:00:00.000Z"],
    ["%F %R %Z", "2026-07-01 10:00 PDT", "2026-07-01T17:00:00.000Z"],
    ["%F %R %Z", "2026-03-01 10:00 CST", /CST is ambiguous; set zone/],
    ["%F %R %z %Z", "2026-03-01 10:00 +0800 CST", "2026-03-01T02:00:00.000Z"],
    ["%b %d %H:%M:%S", "Dec 31 10:00:00", "2026-12-31T10:00:00.000Z"],
    ["%F %T.%L", "2026-03-01 10:00:00.5", "2026-03-01T10:00:00.500Z"],
    ["%F %T.%f", "2026-03-01 10:00:00.123", "2026-03-01T10:00:00.123Z"],
    ["%d/%b/%Y:%T %z", "01/Mar/2026:10:00:00 -0700", "2026-03-01T17:00:00.000Z"],
    ["%a, %-d %B %Y %I:%M %p", "Sun, 1 March 2026 12:05 am", "2026-03-01T00:05:00.000Z"],
    ["%c", "3/1/2026, 1:02:03 PM", "2026-03-01T13:02:03.000Z"],
    ["%Y%m%d%H%M", 202603011000, "2026-03-01T10:00:00.000Z"],
    ["%Y%m%d", "202611", /is not a timestamp like/],
    ["%Y-%j", "2026-060", "2026-03-01T00:00:00.000Z"],
    ["%Y-%j", "2026-366", /is not a timestamp like/],
    ["%G-W%V-%u", "2026-W01-1", "2025-12-29T00:00:00.000Z"],
    ["%Y %U %w", "2026 09 0", "2026-03-01T00:00:00.000Z"],
    ["%Y %W %a", "2026 08 Sun", "2026-03-01T00:00:00.000Z"],
    ["%s", "2026", "1970-01-01T00:33:46.000Z"],
  ] as const).map(([timestamp, text, expected]) => [{ timestamp }, text, expected])));

Deno.test("validation names what is wrong with a pattern or zone", () => {
  const messageOf = (timestamp: string) => checkOptions(PARSE, { a: { timestamp } })[0]?.message;
  assert.equal(messageOf("%F %T%z"), undefined);
  for (
    const [pattern, message] of [
      ["yyyy-MM-dd'T'HH:mm:ss", /write "%Y-%m-%dT%H:%M:%S"$/],
      ["iso", /or none for ISO 8601$/],
      ["%Y-%m-%d %K", /directive %K is unknown/],
      ["%Y-%M-%d", /%m is the month/],
      ["%F %H:%m", /month twice/],
      ["%F %H:%M:%s", /%S is the second/],
      ["%F %I:%M", /without %p/],
      ["%H:%M", /has no date/],
    ] as const
  ) assert.match(messageOf(pattern) ?? "", message);
  assert.match(
    validateOptions(PARSE, { a: { zone: "Berlin" } })[0]?.message ?? "",
    /^must have a zone such as Europe\/Berlin/,
  );
});
