import assert from "node:assert/strict";
import { PostgresConversions } from "./conversions.ts";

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
