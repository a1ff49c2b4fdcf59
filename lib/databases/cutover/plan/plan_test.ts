import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import {
  column,
  differencesOf,
  index,
  leftOutOf,
  planOf,
  sequence,
  statementsOf,
  table,
} from "./fixtures_test.ts";
import { type Index, plainSql, type Sequence } from "../../../steps/capabilities/cutover/schema.ts";
import { fitName, isSameSql, quoteName, quoteText, rewrite } from "./sql.ts";

Deno.test("names and values have no control character, and keep their meaning", () => {
  assert.equal(quoteName('a"b'), '"a""b"');
  assert.equal(quoteName("a\n\\"), 'U&"a\\+00000a\\\\"');
  assert.equal(quoteText("it's \\\n"), "E'it''s \\\\\\U0000000a'");
});

Deno.test("a column is renamed, but no function, type or string of its name", () => {
  const columns = new Map([["date", "Day"]]);
  assert.equal(
    rewrite(
      `date(date) > 'date'::date AND "date" < nextval('a.n'::regclass)`,
      columns,
      new Map([["a.n", "b.n"]]),
    ),
    `date("Day") > 'date'::date AND "Day" < nextval('b.n'::regclass)`,
  );
  assert.ok(isSameSql('btree ("a" DESC)', "btree (a DESC)"));
  assert.ok(!isSameSql("(a = 'x')", "(a = 'X')"));
});

Deno.test("a name fits 63 bytes, and stays apart from one with the same start", () => {
  assert.equal(fitName("x".repeat(63)), "x".repeat(63));
  const names = ["a", "b"].map((end) => fitName("я".repeat(32) + end));
  assert.equal(new Set(names).size, 2);
  for (const name of names) {
    assert.ok(Buffer.byteLength(name) <= 63 && /^я+_\w{8}$/.test(name), name);
  }
});

Deno.test("an index keeps a free name, and gets that of its table before one that is taken or shared", () => {
  const tables = [
    table("a", { indexes: [index("b_c", "v"), index("by_id", "id")] }),
    table("a_b", { indexes: [index("c", "v"), index("a", "id")] }),
    table("d", { indexes: [index("c", "v"), index("b_c", "id")] }),
  ];
  const names = statementsOf(planOf({ tables, isForeign: true })).map((it) => it.split('"')[1]);
  assert.deepEqual(names, ["a_b_c", "by_id", "a_b_c_2", "a_b_a", "d_c", "d_b_c"]);
});

Deno.test("an index with the prefix of 0.5.0 is not built again", () => {
  const tablesWith = (prefix: string, text: string) => [table("t", {
    indexes: [
      index(`${prefix}by_id`, "id"),
      index(`${prefix}low`, "v", { key: undefined, body: plainSql(text, ["v"]) }),
    ],
  })];
  const source = { tables: tablesWith("", "btree ((lower(v)))"), isForeign: true };
  assert.deepEqual(planOf(source, { tables: tablesWith("t_", "btree (lower(v))") }).steps, []);
});

Deno.test("each state of an interrupted unique constraint gets what it lacks", () => {
  const wanted = index("u", "v", { isUnique: true, constraint: "unique" });
  const verbsFor = (present: Partial<Index>) =>
    statementsOf(planOf({ tables: [table("t", { indexes: [wanted] })] }, {
      tables: [table("t", { indexes: [{ ...wanted, ...present }] })],
    })).map((it) => it.split(" ")[1]);
  assert.deepEqual(verbsFor({ isInvalid: true, constraint: undefined }), [
    "drop",
    "create",
    "alter",
  ]);
  assert.deepEqual(verbsFor({ constraint: undefined }), ["alter"]);
  assert.deepEqual(verbsFor({ name: "own" }), []);
});

Deno.test("a counter only moves forward", () => {
  const countersFor = (wanted: Sequence, present: Sequence) =>
    statementsOf(planOf({ sequences: [wanted] }, { sequences: [present] }));
  const unused = sequence(7n, { counter: { value: 7n, isUsed: false } });
  assert.deepEqual(countersFor(sequence(7n), unused), [
    `counter: select setval('"s"."n"', 7, true)`,
  ]);
  assert.deepEqual(countersFor(unused, sequence(6n)), []);
  assert.deepEqual(countersFor(sequence(7n), sequence(8n)), []);
  assert.equal(
    countersFor(sequence(-8n, { increment: -1n }), sequence(-7n, { increment: -1n })).length,
    1,
  );
  assert.match(leftOutOf(planOf({ sequences: [sequence(2n ** 63n)] })).join(), /above the limit/);
});

Deno.test("a translated check comes last, or is left out if the target refuses it", () => {
  const body = { ...plainSql('"id"', ["id"]), isTranslated: true };
  const source = {
    tables: [table("t", { constraints: [{ kind: "check", name: "c", body, isValidated: true }] })],
  };
  const plan = planOf(source);
  assert.deepEqual(statementsOf(plan), [
    'final: alter table "s"."t" add constraint "c" check ("id")',
  ]);
  const second = planOf(source, {}, {
    refusals: new Map(plan.probes.map((it) => [it, "no boolean"])),
  });
  assert.deepEqual(second.steps, []);
  assert.deepEqual(leftOutOf(second), ['check c of table t: the target refuses "id": no boolean']);
});

Deno.test("a foreign key waits for the last step if it would fire, and needs a unique parent", () => {
  const key = {
    name: "f",
    columns: ["id"],
    parent: "t",
    parentColumns: ["id"],
    suffix: "",
    isValidated: true,
  };
  const source = { tables: [table("t", { foreignKeys: [key] })] };
  const tables = [
    table("t", { indexes: [index("p", "id", { isUnique: true, constraint: "primary key" })] }),
  ];
  const phasesFor = (whyTriggersFire?: string) =>
    planOf(source, { tables, whyTriggersFire }).steps.map((it) => it.phase);
  assert.deepEqual(phasesFor(), ["prepare"]);
  assert.deepEqual(phasesFor("no privilege"), ["final"]);
  const adviceFor = (foreignKeys: typeof key[]) => {
    const own = tables.map((it) => ({ ...it, foreignKeys }));
    return differencesOf(planOf(source, { tables: own, whyTriggersFire: "no privilege" })).join();
  };
  assert.match(adviceFor([]), /foreign keys are added/);
  assert.doesNotMatch(adviceFor([key]), /foreign keys are added/);
  assert.deepEqual(leftOutOf(planOf(source)), [
    "foreign key f of table t: (id) is not unique in table s.t",
  ]);
});

Deno.test("an enum gets the labels that the source has added, in their places", () => {
  const objectsOf = (labels: string[]) => ({
    objects: [{ id: "type s.e", topic: "types" as const, labels }],
  });
  assert.deepEqual(statementsOf(planOf(objectsOf(["a", "b", "c"]), objectsOf(["b"]))), [
    "prepare: alter type s.e add value 'a' before 'b'",
    "prepare: alter type s.e add value 'c'",
  ]);
});

Deno.test("an identity does not replace the target's own default", () => {
  const sequences = [sequence(2n, { identity: "by default", owner: { table: "t", column: "id" } })];
  const columns = [
    column("id", "integer", { default: plainSql("next_id()") }),
    column("v", "text"),
  ];
  const plan = planOf({ sequences }, { tables: [table("t", { columns })] });
  assert.deepEqual(statementsOf(plan), []);
  assert.match(differencesOf(plan).join(), /keeps its default next_id/);
});

Deno.test("a trigger that would fire has to wait, and one that fires can change any table", () => {
  const objects = [{ id: "trigger g on s.t", topic: "triggers" as const }];
  const managed = { whyTriggersFire: "no privilege" };
  assert.match(differencesOf(planOf({ objects }, managed)).join(), /triggers must not be created/);
  assert.deepEqual(differencesOf(planOf({ objects })), []);
  assert.equal(planOf({ objects }, { objects, ...managed }).hasFiringTrigger, true);
  assert.equal(planOf({ objects }, { objects }).hasFiringTrigger, false);
});

Deno.test("a check is not added to a boolean, unless the target finds a value that fails it", () => {
  const body = { ...plainSql('"v" in (0, 1)', ["v"]), isTranslated: true };
  const constraints = [{ kind: "check", name: "c", body, isValidated: true } as const];
  const source = { tables: [table("t", { constraints })], isForeign: true };
  const columns = [column("id", "integer"), column("v", "boolean", { isCreated: false })];
  const target = { tables: [table("t", { columns })] };
  const plan = planOf(source, target);
  assert.deepEqual([plan.steps, plan.missing], [[], []]);
  assert.deepEqual(leftOutOf(plan), ["check c of table t: every boolean meets it"]);
  const refusals = new Map([[plan.probes.at(-1) ?? "", "division by zero"]]);
  assert.deepEqual(planOf(source, target, { refusals }).additions, ["check c of table s.t"]);
});

Deno.test("with keepsSchema, only the tables of the sink are altered", () => {
  const tables = ["own", "made"].map((name) => table(name, { indexes: [index(`${name}_v`, "v")] }));
  const columns = [column("id", "integer", { isCreated: false }), column("v", "text")];
  const target = { tables: [table("own", { columns }), table("made")] };
  const source = { tables, isForeign: true };
  assert.deepEqual(planOf(source, target).additions, ["index own_v of table s.own"]);
  const plan = planOf(source, target, { keepsSchema: true });
  assert.deepEqual(plan.steps.map((it) => it.subject), ["index made_v of table s.made"]);
  assert.deepEqual(plan.additions, []);
  assert.deepEqual(differencesOf(plan), [
    "index own_v of table s.own would be added without --keep-schema",
  ]);
});
