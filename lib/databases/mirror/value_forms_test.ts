import assert from "node:assert/strict";
import { isChangedByParser, ruleFor } from "./value_forms.ts";

const INTEGER = { kind: "integer", bits: 64, isSigned: true } as const;
const FLOAT = { kind: "float", bits: 64 } as const;
const LOCAL = { kind: "timestamp", hasZone: false, precision: 6 } as const;
const ZONED = { ...LOCAL, hasZone: true } as const;
const STRING = { kind: "string" } as const;
const JSON_TYPE = { kind: "json" } as const;
const BYTES = { kind: "bytes", encoding: "hex" } as const;

/** The types of source and copy, the source's value, an equal value of the copy, and one that differs. */
const CASES = [
  [INTEGER, FLOAT, "9007199254740993", "9.007199254740993e15", "9007199254740992"],
  [INTEGER, { kind: "boolean" }, "1", "true", "false"],
  [{ kind: "decimal" }, STRING, "12.50", '"12.5"', '"12.49"'],
  [{ kind: "decimal" }, STRING, "0.5", '"0.50"', '"00.5"'],
  [INTEGER, STRING, "42", '"42"', '"042"'],
  [INTEGER, STRING, "42", '"42"', '"4.2e1"'],
  [FLOAT, { kind: "decimal" }, "1.2345", "1.23450", "1.23"],
  [FLOAT, FLOAT, "-0.0", "-0", "0"],
  [FLOAT, FLOAT, "0", "0.0", "-0"],
  [FLOAT, { kind: "decimal" }, "-0.0", "0.00", "0.01"],
  [{ kind: "float", bits: 32 }, FLOAT, "0.1", "0.10000000149011612", "0.1001"],
  [
    LOCAL,
    ZONED,
    '"2020-01-02T03:04:05.6"',
    '"2020-01-02T03:04:05.600+09:00"',
    '"2020-01-02T03:04:06+09:00"',
  ],
  [ZONED, LOCAL, '"2020-01-02T03:00:00+09:00"', '"2020-01-01T18:00:00"', '"2020-01-02T03:00:00"'],
  [LOCAL, { kind: "date" }, '"2020-01-02T00:00:00"', '"2020-01-02"', '"2020-01-03"'],
  [STRING, INTEGER, '"70"', "70", "7"],
  [STRING, INTEGER, '"007"', '"007"', "7"],
  [STRING, STRING, '"\\u00e9"', '"é"', '"é "'],
  [
    STRING,
    { kind: "uuid" },
    `"${"AB".repeat(16)}"`,
    '"abababab-abab-abab-abab-abababababab"',
    '"0"',
  ],
  [STRING, JSON_TYPE, '"{\\"b\\":1,\\"a\\":2.0}"', '{"a": 2, "b": 1}', '"{\\"b\\":1,\\"a\\":2.0}"'],
  [STRING, BYTES, '"a\\\\\\\\b"', '"\\\\x615c5c62"', '"\\\\x615c62"'],
  [JSON_TYPE, STRING, '{"a": [1]}', '"{\\"a\\":[1]}"', '"{\\"a\\":[\\"1\\"]}"'],
  [JSON_TYPE, JSON_TYPE, '"1"', '"1"', "1"],
] as const;

Deno.test("a value of a copy equals that of its source only with the same meaning", () => {
  for (const [source, type, own, equal, other] of CASES) {
    const column = { name: "c", typeName: "", type, hasOtherZone: false };
    const { ofSource, ofCopy } = ruleFor(source, {
      ...column,
      conversion: undefined,
      problem: undefined,
    });
    assert.equal(ofCopy(equal), ofSource(own), `${own} and ${equal}`);
    assert.notEqual(ofCopy(other), ofSource(own), `${own} and ${other}`);
  }
});

Deno.test("a value that the copy's parser rounds or cuts is changed", () => {
  const second = "2020-01-02T10:30:00";
  const cases = [
    ["money", undefined, "$1,000.20", "1000.2000", "1000.2045"],
    ["money", undefined, "$0.00", "0", "0.001"],
    ["name", undefined, "x".repeat(63), "x".repeat(63), "x".repeat(70)],
    ["date", { kind: "date" }, "2020-01-02", "2020-01-02 00:00:00+01:00", second],
    ["time with time zone", undefined, "10:30:00-01", "10:30-01", second],
    ["timestamp", LOCAL, second, `${second}.0000000`, `${second}.0000001`],
    ["interval", undefined, "00:00:05", "5 s", "5"],
  ] as const;
  for (const [typeName, type, parsed, kept, changed] of cases) {
    const judge = (it: string) => isChangedByParser({ type, typeName }, `"${it}"`, `"${parsed}"`);
    assert.deepEqual([judge(kept), judge(changed)], [false, true], typeName);
  }
});
