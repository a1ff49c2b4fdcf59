import assert from "node:assert/strict";
import { PostgresConversions } from "./conversions.ts";
import { CONVERT_OPTION } from "./option.ts";

const TYPES = {
  bigint: { kind: "integer", bits: 64, isSigned: true },
  blob: { kind: "bytes", encoding: "hex" },
  text: { kind: "string" },
} as const;

type Option = ConstructorParameters<typeof PostgresConversions>[0];

function treat(option: Option, from: keyof typeof TYPES, baseType: string, more = {}) {
  const native = { dialect: "other", name: from };
  const field = { name: "c", type: TYPES[from], isNullable: true, native };
  const source = { schema: "s", table: "t", target: "t", name: "c", field, isStored: true };
  const column = {
    name: "c",
    type: baseType,
    baseType,
    modifier: -1,
    isArray: false,
    isEnum: false,
    isGenerated: false,
    isPrimaryKey: false,
  };
  return new PostgresConversions(option)
    .treat(source, { ...column, ...more }, "isCreated" in more);
}

function nameOf(treatment: ReturnType<typeof treat>): string {
  return treatment.kind === "converted" ? treatment.conversion.name : treatment.kind;
}

Deno.test("a pair of types that can change a meaning is refused, unless it is declared", () => {
  const pairs = [["bigint", "interval"], ["bigint", "timestamptz"], ["blob", "varchar"], [
    "blob",
    "uuid",
  ]] as const;
  for (const [from, to] of pairs) {
    assert.equal(treat({}, from, to).kind, "refused", `${from} to ${to}`);
    assert.equal(treat({ "t.c": "none" }, from, to).kind, "plain");
  }
  assert.equal(nameOf(treat({}, "text", "jsonb")), "json");
  assert.equal(nameOf(treat({}, "bigint", "numeric")), "plain");
});

Deno.test("a name comes before a pattern and a type, which skip what they do not fit", () => {
  const general = { bigint: "seconds", "*.c": "milliseconds" } as const;
  assert.equal(nameOf(treat(general, "bigint", "interval")), "milliseconds");
  assert.equal(
    nameOf(treat({ ...general, "S.T.C": "microseconds" }, "bigint", "interval")),
    "microseconds",
  );
  assert.equal(nameOf(treat(general, "bigint", "int8")), "plain");
  assert.equal(
    nameOf(treat({ "*.*": "strip_nul" }, "text", "text", { isPrimaryKey: true })),
    "plain",
  );
  assert.equal(nameOf(treat({ "t.c": "seconds" }, "bigint", "int8")), "refused");
  assert.equal(nameOf(treat(general, "bigint", "int8", { isCreated: true })), "pending");
});

Deno.test("a conversion refuses a value that it would change", () => {
  const cases = [
    [treat({ "t.c": "seconds" }, "bigint", "interval"), "0.0000001"],
    [treat({ "t.c": "epoch_milliseconds" }, "bigint", "timestamptz", { modifier: 0 }), "1500"],
    [treat({ "t.c": "epoch_seconds" }, "bigint", "timestamptz"), "999700000000"],
    [treat({ "t.c": "boolean" }, "bigint", "bool"), "2"],
    [treat({ "t.c": "utf8" }, "blob", "text"), '"\\\\xff"'],
    [treat({ "t.c": "uuid" }, "blob", "uuid"), '"\\\\x00"'],
    [treat({ "t.c": "json" }, "text", "jsonb"), '"{"'],
  ] as const;
  for (const [treatment, json] of cases) {
    assert.ok(treatment.kind === "converted");
    assert.throws(
      () => treatment.convert(json, "c"),
      /field "c": .* which the conversion \w+ needs/,
    );
  }
});

Deno.test("a pair of types that is not listed as safe is doubtful, and its values decide", () => {
  const cases = [
    ["blob", "timestamptz", '"\\\\x32"', true],
    ["blob", "int8", '"\\\\x32"', true],
    ["blob", "inet", '"\\\\x32"', true],
    ["bigint", "uuid", "1", true],
    ["bigint", "date", "1700000101", true],
    ["bigint", "date", "20260102", false],
    ["text", "timestamp", '"20260102100821"', true],
    ["text", "date", '"2026-01-02"', false],
  ] as const;
  for (const [from, to, json, isWrong] of cases) {
    const treatment = treat({}, from, to);
    assert.ok(treatment.kind === "doubtful", `${from} to ${to}`);
    assert.equal(treatment.isWrong(json), isWrong, `${json} to ${to}`);
    assert.equal(treat({ "t.c": "none" }, from, to).kind, "plain");
    assert.equal(treat({}, from, to, { isCreated: true }).kind, "plain");
  }
  assert.equal(nameOf(treat({ "*.*": "utf8" }, "blob", "mood", { isEnum: true })), "utf8");
  assert.equal(nameOf(treat({ "*.*": "utf8" }, "blob", "timestamptz")), "doubtful");
});

Deno.test("a pattern reads only the times that it would print in the same way", () => {
  const read = (pattern: string, text: string, more = {}): string => {
    const treatment = treat({ "t.c": pattern }, "text", "timestamptz", more);
    assert.ok(treatment.kind === "converted");
    return JSON.parse(treatment.convert(JSON.stringify(text), "c"));
  };
  assert.equal(read("%Y%m%d%H%M%S", "20240229235959"), "2024-02-29T23:59:59");
  assert.equal(read("%d.%m.%Y", "02.01.2026"), "2026-01-02");
  assert.equal(read("%F %T.%f", "2026-01-02 03:04:05.000006"), "2026-01-02T03:04:05.000006");
  assert.equal(read("%F", "-infinity"), "-infinity");
  const refused = [
    "",
    "2026010210082",
    "20260229100821",
    "20261301100821",
    "20260100100821",
    "20260102240000",
    "20260102100860",
    "00000102100821",
    "20260102100821\n",
  ];
  for (const text of refused) {
    assert.throws(() => read("%Y%m%d%H%M%S", text), /is not a time in the pattern/, text);
  }
  assert.throws(() => read("%d.%m.%Y", "2.1.2026"), /is not a time/);
  assert.throws(() => read("%F %T.%L", "2026-01-02 03:04:05.006", { modifier: 2 }), /exactly/);
  assert.equal(treat({ "t.c": "%F %T" }, "text", "date").kind, "refused");
});

Deno.test("a pattern is checked with the manifest, and needs a newer cluster", () => {
  const errorOf = (name: string) => CONVERT_OPTION.safeParse({ a: name }).error?.issues[0]?.message;
  assert.equal(errorOf("%Y%m%d"), undefined);
  for (const pattern of ["%H%M", "%Y%m%d%M", "%Y%m%d%d", "%F %z", "%F'", "%F%"]) {
    assert.match(errorOf(pattern) ?? "", /a pattern has %Y, %m and %d/, pattern);
  }
  assert.match(errorOf("utf") ?? "", /must be one of seconds, .* or a pattern/);
});
