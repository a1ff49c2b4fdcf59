import assert from "node:assert/strict";
import postgres from "postgres";
import { POSTGRES_SINK } from "../../../lib/connectors/postgres/sink.ts";
import { writeInJob } from "../../support/job_writes.ts";
import { createDatabase, uniqueName } from "../../support/shared_servers.ts";
import { until } from "../../support/until.ts";

const NEW_ROWS = [{ id: 7 }, { id: 8 }];
const CHILD = "create table other (id int references t ACTION); insert into other values (1)";
const HIDE = "alter table other enable row level security";
const SECURE = "alter table t enable row level security";
const OTHER = "create table other as select 1 as id";

function trigger(when: string, body: string): string {
  return `create function f() returns trigger language plpgsql as $$ begin ${body}; end $$;
    create ${when} for each row execute function f()`;
}

/** Statements for the table `t`, which has the id 1, and the refusal of `replace`. */
const REFUSED: readonly (readonly [setup: string, message: RegExp])[] = [
  [
    `${CHILD.replace("ACTION", "on delete cascade")}; ${HIDE}`,
    /table other has rows and a foreign key/,
  ],
  [
    `${CHILD.replace("ACTION", "on delete set null")}; ${HIDE}`,
    /table other has rows and a foreign key/,
  ],
  [`${CHILD.replace("ACTION", "")}; ${HIDE}`, /deleting its rows fails: .*"other"/],
  [
    `${CHILD.replace("ACTION", "on delete cascade")}; revoke all on other from public`,
    /table other has rows/,
  ],
  [
    `${SECURE}; create policy s on t for select using (true); create policy i on t for insert with check (true)`,
    /row level security can hide rows/,
  ],
  [
    trigger("trigger x before delete on t", "return null"),
    /table t still has rows after they were deleted/,
  ],
  [trigger("trigger x before delete on t", "raise 'no'"), /deleting its rows fails: no/],
  ["create rule x as on delete to t do instead nothing", /still has rows/],
  [
    trigger("trigger x before insert on t", "return case new.id when 7 then new end"),
    /has 1 rows after 2/,
  ],
  [
    trigger("trigger x after insert on t", "insert into t select 9 where new.id = 7; return null"),
    /has 3 rows after 2/,
  ],
  [
    `${OTHER}; ${trigger("trigger x after delete on t", "delete from other; return null")}`,
    /rows of table other/,
  ],
  [
    `${OTHER}; ${trigger("trigger x after insert on t", "truncate other; return null")}`,
    /rows of table other/,
  ],
  [
    `${OTHER}; ${
      trigger(
        "constraint trigger x after insert on t initially deferred",
        "delete from other; return null",
      )
    }`,
    /rows of table other/,
  ],
  [
    "create table other () inherits (t); insert into other values (2)",
    /other inherits from it and has rows/,
  ],
  [
    `create table other () inherits (t); insert into other values (2); ${
      trigger("trigger x before insert on t", "return new")
    }`,
    /rows of table other/,
  ],
  [
    "alter table t rename to base; create view t as select * from base where id < 8",
    /has 1 rows after 2/,
  ],
  [
    `${
      CHILD.replace("ACTION", "on delete cascade")
    }; alter table t rename to base; create view t as table base`,
    /table other has rows and a foreign key/,
  ],
];

/** Statements after which `replace` works. */
const ACCEPTED: readonly string[] = [
  `create table other (id int references t on delete cascade); ${HIDE}`,
  `${SECURE}; create policy everyone on t using (true)`,
  "revoke select on t from public",
  `${OTHER}; ${
    trigger("trigger x after delete on t", "insert into other values (old.id); return null")
  }`,
  "alter table t rename to base; create view t as table base",
  `create table other () inherits (t); insert into other values (2);
    ${trigger("trigger x before insert on t", "insert into other values (new.id); return null")}`,
  `drop table t; create table t (id int) partition by hash (id);
    create table other partition of t for values with (modulus 1, remainder 0); insert into t values (1)`,
];

Deno.test("replace proves its result in PostgreSQL, for an ordinary role", async (t) => {
  await using stack = new AsyncDisposableStack();
  const database = stack.use(await createDatabase());
  const sql = stack.adopt(postgres(database.url, { max: 1, onnotice() {} }), (it) => it.end());
  const run = async (statements: string) => (await sql.unsafe(statements).values()).map(String);
  const role = uniqueName();
  await run(`create role ${role} login;
    alter role ${role} set default_transaction_isolation = 'repeatable read';
    alter default privileges grant all on tables to public`);
  const url = database.url.replace("postgres@", `${role}@`);
  const reset = (setup: string) =>
    run(`drop schema public cascade; create schema public; grant all on schema public to public;
      create table t (id int primary key); insert into t values (1); ${setup}`);
  const write = (options: object = { replace: true }, rows: readonly unknown[] = NEW_ROWS) =>
    writeInJob(POSTGRES_SINK, { url, table: "t", ...options }, rows);
  const ids = () => run("select id from t order by 1");
  const dump = () => run("select schema_to_xml('public', true, false, '')");

  await t.step("a wrong result is refused, and changes nothing", async () => {
    for (const [setup, message] of REFUSED) {
      await reset(setup);
      const before = await dump();
      await assert.rejects(write(), message, setup);
      assert.deepEqual(await dump(), before, setup);
    }
  });

  await t.step("a right result is committed", async () => {
    for (const setup of ACCEPTED) {
      await reset(setup);
      await write();
      assert.deepEqual(await ids(), ["7", "8"], setup);
    }
  });

  await t.step("a statement timeout does not end the delete", async () => {
    await reset(trigger("trigger x before delete on t", "perform pg_sleep(0.6); return old"));
    await write({ url: `${url}?statement_timeout=500`, replace: true });
    assert.deepEqual(await ids(), ["7", "8"]);
  });

  await t.step("trustTriggers accepts what would be refused", async () => {
    await reset(
      `${OTHER}; ${trigger("trigger x after delete on t", "delete from other; return null")}`,
    );
    assert.deepEqual(await write({ replace: true, trustTriggers: true }), []);
    assert.deepEqual(await ids(), ["7", "8"]);
  });

  await t.step("a table that only looks empty is refused", async () => {
    await reset(`${SECURE}; create policy i on t for insert with check (true)`);
    await assert.rejects(
      write({ requireEmpty: true }),
      /row level security can hide rows of table t/,
    );
    await run("truncate t");
    await write({ requireEmpty: true });
    assert.deepEqual(await ids(), ["7", "8"]);
  });

  await t.step("a row that is committed during the wait for the lock is deleted", async () => {
    await reset("");
    await run("begin; insert into t values (2)");
    const written = write();
    await until(
      "the job waits",
      async () =>
        (await run("select 1 from pg_locks where not granted and relation = 't'::regclass"))[0],
    );
    await run("commit");
    await written;
    assert.deepEqual(await ids(), ["7", "8"]);
  });

  await t.step(
    "a foreign key with a period, or one that is not enforced, holds as for an insert",
    async () => {
      // Older servers have neither.
      if (Number((await run("show server_version_num"))[0]) < 180_000) return;
      await reset(
        `create table p (k int4range, during int4range, primary key (k, during without overlaps));
      insert into p values ('[1,2)', '[1,5)'), ('[1,2)', '[5,9)');
      create table other (id int references t not enforced, k int4range, during int4range,
        foreign key (k, period during) references p (k, period during))`,
      );
      const options = { url: database.url, table: "other", replace: true };
      await write(options, [{ id: 5, k: "[1,2)", during: "[2,7)" }]);
      await assert.rejects(write(options, [{ k: "[1,2)", during: "[2,10)" }]), /does not find/);
    },
  );
});
