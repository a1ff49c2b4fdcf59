import assert from "node:assert/strict";
import { numberRepeated, parseStatement } from "./statement.ts";

const SYNTAX = { comment: String.raw`--[^\n]*|/\*`, quoted: "'[^']*'", nestsComments: true };

Deno.test("a query loses only what follows its last token", () => {
  const query = "/* a; /* b */ ; */ select ';' -- c;\n, 2";
  assert.equal(parseStatement(`${query} ; -- end\n;`, SYNTAX).text, query);
});

Deno.test("only the outermost order is that of a query", () => {
  const isOrdered = (query: string): boolean => parseStatement(query, SYNTAX).isOrdered;
  assert.ok(isOrdered("select a from t ORDER /* */ BY 1 limit 2"));
  assert.ok(isOrdered("(select a from t order by 1)"));
  assert.ok(!isOrdered("select rank() over (order by a), 'order by' from t"));
  assert.ok(!isOrdered("with x as (select a from t order by 1) select * from x"));
});

Deno.test("only the outermost limit is that of a query", () => {
  const isLimited = (query: string) => parseStatement(query, SYNTAX).isLimited;
  assert.ok(isLimited("select a from t order by 1 LIMIT 20;"));
  assert.ok(isLimited("select a from t fetch first 5 rows only"));
  assert.ok(!isLimited("select t.limit, (select 1 limit 1) from t limit all"));
});

Deno.test("what is not one reading statement is refused", () => {
  assert.throws(() => parseStatement("select 1; select 2", SYNTAX), /several statements/);
  assert.throws(() => parseStatement("select 1 /* ", SYNTAX), /has no end/);
  for (const query of ["delete from t", "select 1 into t", "-- nothing", ";"]) {
    assert.throws(() => parseStatement(query, SYNTAX), /must only read/);
  }
});

Deno.test("a repeated name gets a number that no column has", () => {
  assert.deepEqual(numberRepeated(["a", "a", "a_2", "a"]), ["a", "a_3", "a_2", "a_4"]);
});
