import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { BSON } from "mongodb";
import { ValueCounts } from "../../steps/value_counts.ts";
import { Documents } from "./documents.ts";

function convert(json: string): unknown {
  const document = new Documents([], new ValueCounts("type_doubtful")).toDocument(
    `{"a":${json}}`,
    undefined,
  );
  const options = { promoteValues: false, bsonRegExp: true };
  const stored = BSON.deserialize(BSON.serialize(document), options);
  return BSON.EJSON.serialize(stored, { relaxed: false }).a;
}

Deno.test("relaxed, older and computed wrappers give the canonical types", () => {
  const date = { $date: { $numberLong: "1500" } };
  const binary = { $binary: { base64: "AAAAAAAAAAAAAAAAAAAAAA==", subType: "04" } };
  const cases: [string, unknown][] = [
    ['{"$date":"1970-01-01T00:00:01.5Z"}', date],
    ['{"$date":"1970-01-01T01:00:01.500+0100"}', date],
    ['{ "$date" : 1500 }', date],
    ['{"$uuid":"00000000-0000-0000-0000-000000000000"}', binary],
    ['{"$binary":"AAAAAAAAAAAAAAAAAAAAAA==","$type":"4"}', binary],
    ['{"$options":"i","$regex":"^a"}', { $regularExpression: { pattern: "^a", options: "i" } }],
    ['{"$regex":"^a"}', { $regex: "^a" }],
    ['{"$numberDouble":10}', { $numberDouble: "10.0" }],
    ['{"$numberDouble":"1.0E+3"}', { $numberDouble: "1000.0" }],
    ['{"$numberLong":9007199254740993}', { $numberLong: "9007199254740993" }],
  ];
  for (const [json, expected] of cases) assert.deepEqual(convert(json), expected, json);
});

Deno.test("a date beyond those of JavaScript keeps its 64 bits", () => {
  const documents = new Documents([], new ValueCounts("type_doubtful"));
  for (const ms of [2n ** 63n - 1n, -(2n ** 63n), 8_640_000_000_000_001n, -(2n ** 60n)]) {
    const document = documents.toDocument(`{"a":{"$date":{"$numberLong":"${ms}"}}}`, undefined);
    // The type and the name "a" follow the length.
    const bytes = Buffer.from(BSON.serialize(document));
    assert.deepEqual([bytes[4], bytes.readBigInt64LE(7)], [BSON.BSONType.date, ms]);
  }
});

Deno.test("a malformed wrapper is refused with its field and cause", () => {
  const wrappers = [
    { $oid: "twelve bytes" },
    { $oid: "0".repeat(24), more: 1 },
    { $date: "2026-02-30T00:00:00Z" },
    { $date: null },
    { $date: { $numberLong: "9223372036854775806" } },
    { $numberInt: "2147483648" },
    { $numberInt: "" },
    { $numberLong: "1.5" },
    { $numberDouble: "0x10" },
    { $numberDouble: "1e400" },
    { $numberDecimal: "1".repeat(35) },
    { $binary: { base64: "*", subType: "00" } },
    { $binary: { base64: "AA==", subType: "100" } },
    { $binary: { base64: "AA==", subType: "07" } },
    { $binary: { base64: "JwAA", subType: "09" } },
    { $uuid: "0" },
    { $timestamp: { t: -1, i: 0 } },
    { $regularExpression: { pattern: "\0", options: "" } },
    { $regularExpression: { pattern: "a", options: "g" } },
    { $minKey: 0 },
    { $code: "x", $scope: {} },
    { $undefined: true },
  ];
  for (const wrapper of wrappers) {
    const name = Object.keys(wrapper)[0];
    const error = new RegExp(`the field "a" has the invalid Extended JSON .*: \\${name} must be `);
    assert.throws(() => convert(JSON.stringify([{ b: wrapper }])), error, JSON.stringify(wrapper));
  }
});
