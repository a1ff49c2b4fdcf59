import assert from "node:assert/strict";
import { findMissing } from "./findings.ts";
import {
  column,
  differencesOf,
  index,
  leftOutOf,
  planOf,
  statementsOf,
  table,
  UTC,
} from "../../../databases/cutover/plan/fixtures_test.ts";
import { plainSql, type SchemaObject, type Sql } from "./schema.ts";

function translated(text: string, ...columns: string[]): Sql {
  return { ...plainSql(text, columns), isTranslated: true };
}

Deno.test("only * is special in an accepted name", () => {
  const leftOut = [{ topic: "routines", name: "function s.f(integer)", reason: "" }] as const;
  const accepts = (pattern: string) => findMissing(leftOut, [pattern])[0]?.isAccepted;
  for (const it of ["function s.f(integer)", "*", "function *", "*.f(*)"]) {
    assert.ok(accepts(it), it);
  }
  for (
    const it of ["", "function", "function s.f.integer.", "*f(*f(*", "function s.*s.f(integer)"]
  ) {
    assert.ok(!accepts(it), it);
  }
});

Deno.test("policies come first, and comments are not missing", () => {
  const objects: SchemaObject[] = [
    { id: "comment on table s.t", topic: "comments", body: "x" },
    { id: "view s.v", topic: "views" },
    { id: "policy p on s.t", topic: "policies" },
  ];
  const plan = planOf({ objects });
  assert.deepEqual(leftOutOf(plan), ["policy p on s.t", "view s.v", "comments"]);
  assert.equal(plan.missing.length, 2);
  assert.deepEqual(planOf({ objects }, { objects }).leftOut, []);
});

Deno.test("the query of a view is compared only within a release", () => {
  const viewOf = (query: string) => ({
    objects: [{ id: "view s.v", topic: "views", query } as const],
  });
  assert.equal(planOf(viewOf("a"), viewOf("b")).differences.length, 1);
  assert.equal(planOf({ ...viewOf("a"), release: 15 }, viewOf("b")).differences.length, 0);
});

Deno.test("large objects are counted by their ids", () => {
  const source = { largeObjects: [[1, 5], [8, 9]] } as const;
  assert.match(leftOutOf(planOf(source, { largeObjects: [[0, 1], [4, 8]] })).join(), /has 4 of 7/);
  assert.deepEqual(planOf(source, { largeObjects: [[1, 20]] }).leftOut, []);
});

Deno.test("zones differ if their offsets do in either season", () => {
  const zoneOf = (...offsetsS: number[]) => ({ zone: { ...UTC, name: "other", offsetsS } });
  assert.deepEqual(planOf(zoneOf(0, 0)).differences, []);
  assert.match(differencesOf(planOf(zoneOf(0, 3_600))).join(), /^the time zone is other/);
});

Deno.test("a converted column keeps its default and indexes, and expressions see the source's value", () => {
  const columns = [
    column("v", "bigint", { isNotNull: true, default: translated("'90'") }),
  ];
  const from = table("t", {
    columns,
    indexes: [
      index("plain", "v"),
      index("mixed", "v", { key: undefined, body: translated('btree ("v", (abs("v")))', "v") }),
    ],
    constraints: [
      {
        kind: "check",
        name: "a",
        body: translated('"v" >= 0', "v"),
        isValidated: true,
        isOfType: true,
      },
      { kind: "check", name: "b", body: translated('"v" < 99', "v"), isValidated: true },
    ],
  });
  const conversion = {
    type: "interval",
    toTarget: (it: string) => `up${it}`,
    toSource: (it: string) => `down(${it})`,
  };
  const plan = planOf(
    { tables: [from], isForeign: true },
    { tables: [table("t", { columns: [column("v", "interval")] })] },
    { mapping: { conversions: new Map([["v", conversion]]) } },
  );
  assert.deepEqual(statementsOf(plan).map((it) => it.replace(/^.*"s"."t"\s+/, "")), [
    'alter "v" set not null',
    "using btree (v)",
    'using btree ("v", (abs((down("v")))))',
    `alter "v" set default (up(('90')::bigint))`,
    'add constraint "b" check ((down("v")) < 99)',
  ]);
});

Deno.test("a generated column is tried as such, and only its exact name leaves it out", () => {
  const columns = [
    column("id", "integer"),
    column("g", "text", { generated: translated('"id"', "id") }),
  ];
  const planFor = (accepted: string[], mayCreateTemporary = true) =>
    planOf(
      { tables: [table("t", { columns })], isForeign: true },
      { tables: [table("t", { columns: columns.slice(0, 1) })], mayCreateTemporary },
      { accepted, mapping: { names: new Map([["id", "id"]]) } },
    );
  assert.match(planFor([]).probes.join(), /^create temporary table .* generated always as/);
  assert.match(planFor([], false).probes.join(), /^select /);
  assert.equal(planFor(["*"]).steps.length, 1);
  const { steps, missing } = planFor(["expression of column g of table t"]);
  assert.deepEqual([steps, missing.map((it) => it.isAccepted)], [[], [true]]);
});

Deno.test("an own key does not replace a unique expression on its column", () => {
  const unique = { isUnique: true, key: undefined };
  const stepsFor = (text: string) =>
    planOf({
      isForeign: true,
      tables: [
        table("t", { indexes: [index("u", "v", { ...unique, body: translated(text, "v") })] }),
      ],
    }, {
      tables: [table("t", {
        columns: [column("id", "integer"), column("v", "text", { isCreated: false })],
        indexes: [index("own", "v", { isUnique: true })],
      })],
    }).steps.length;
  assert.equal(stepsFor('btree (substr("v", 1, 9))'), 0);
  assert.equal(stepsFor('btree ((lower("v")))'), 1);
});
