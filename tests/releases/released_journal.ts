// The table `conveyor_cutover` as a release leaves it between `cutover --prepare --incremental` and the last step.

import assert from "node:assert/strict";
import { PROGRAM, type Program } from "../../scripts/program.ts";
import { cutover, refused } from "../e2e/cutover/move.ts";
import { type TestMirror, withMirrors } from "../support/postgres/mirror.ts";

/** In the folder of a release. Those before 0.7.0 have none. */
export const JOURNAL_FILE = "cutover.sql";

const DUMP = `
  select format('create table conveyor_cutover (%s, %s);',
    string_agg(format('%I %s', attname, format_type(atttypid, atttypmod)), ', ' order by attnum),
    (select pg_get_constraintdef(oid) from pg_constraint where conrelid = attrelid and contype = 'p'))
  from pg_attribute where attrelid = 'conveyor_cutover'::regclass and attnum > 0 group by attrelid
  union all
  select format('insert into conveyor_cutover select * from json_populate_record(null::conveyor_cutover, %L);', to_json(it))
  from conveyor_cutover it`;

function withPrepared(
  program: Program,
  body: (mirror: TestMirror) => Promise<void>,
): Promise<void> {
  return withMirrors("installed", async (mirrors) => {
    await mirrors.node.crash();
    await mirrors.startNode(program, "prepared");
    const mirror = await mirrors.create("move");
    await mirror.from(
      "create table t (id int primary key, n int); insert into t values (1, 0), (2, 0), (3, 0)",
    );
    await mirror.apply();
    await mirror.equal();
    await cutover(mirror, "--prepare", "--incremental");
    await body(mirror);
  });
}

export function saveJournal(program: Program, file: string): Promise<void> {
  return withPrepared(program, async (mirror) => {
    await mirror.from("update t set n = 1 where id = 1");
    await mirror.equal();
    await Deno.writeTextFile(file, `${(await mirror.to(DUMP)).join("\n")}\n`);
  });
}

/** Only the saved journal has the key of row 1. */
export function checkJournal(file: string): Promise<void> {
  return withPrepared(PROGRAM, async (mirror) => {
    // The digest of a baseline names the revision of the pipeline, which differs in each cluster.
    const [digest] = await mirror.to(
      "select value::json->'digest' from conveyor_cutover where kind = 'baseline'",
    );
    await mirror.to(`drop table conveyor_cutover; ${await Deno.readTextFile(file)}
      update conveyor_cutover set value = jsonb_set(value::jsonb, '{digest}', '"${digest}"', false) where kind = 'baseline'`);
    await mirror.from("update t set n = 2 where id = 2");
    await mirror.equal();
    await mirror.to("update t set n = 9 where id = 1");
    await refused(mirror, /differs in the row {"id":1}/, "--incremental");
    await mirror.to("update t set n = 0 where id = 1");
    assert.match(await cutover(mirror, "--incremental"), /with 2 changed rows verified/);
  });
}
