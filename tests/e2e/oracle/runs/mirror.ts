// Changes, migrations and faults while a node mirrors a database to several targets. Each table must
// become equal, at the latest after the command that the status names.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { TestMysql } from "../../../support/mysql/start.ts";
import { ROUTED, TestMirror, type TestMirrors } from "../../../support/postgres/mirror.ts";
import { RequiredFaults } from "../../../support/required_faults.ts";
import { sleep, until } from "../../../support/until.ts";
import {
  type DatabaseClient,
  mysqlClientAs,
  postgresClientAt,
  sqliteClient,
} from "../../copy/database_clients.ts";
import { TestLake } from "../../mirror/lake.ts";
import { compareTable, readTable } from "../comparison.ts";
import { TableHistory } from "../histories/tables.ts";
import { expectTable, type Shape } from "../model.ts";
import { type Run, runLogged } from "./run.ts";

export type MirrorRun = Run & {
  readonly mirrors: TestMirrors;
  readonly mysql: TestMysql | undefined;
  readonly source: "postgres" | "mysql";
  /** `lake` needs PostgreSQL as the source. */
  readonly targets: readonly (DatabaseClient["dialect"] | "lake")[];
};

type Target = { readonly mirror: TestMirror; readonly client: DatabaseClient };

/** `TestMirror` derives the name of its source database from this name. */
const NAME = "oracle";
const CHECK_STEPS = 80;
const FAULT_SHARE = 0.06;
const MIGRATION_SHARE = 0.12;

export async function runMirror(run: MirrorRun): Promise<void> {
  const { random, mirrors, log } = run;
  await using stack = new AsyncDisposableStack();
  const source = await createDatabase(run, run.source, `${NAME}_from`);
  const dialects = run.targets.filter((it) => it !== "lake");
  const isPublished = source.dialect === "postgres";
  const history = new TableHistory(random, source, {
    targets: dialects,
    without: ["insert many"],
    isAdmin: true,
    isPublished,
  });
  await runLogged(run, source, history.setUp());
  const selection = isPublished ? { publication: "p" } : {};
  const targets: Target[] = [];
  for (const dialect of dialects) {
    const client = await createDatabase(run, dialect, `${NAME}_to`);
    const mirror = stack.use(new TestMirror(mirrors, `${NAME}-${dialect}`));
    const place = dialect === "sqlite" ? { path: client.location } : { url: client.location };
    await mirror.apply({}, {}, {
      source: { [`${source.dialect}_changes`]: { url: source.location, ...selection } },
      sink: { [dialect]: { ...place, ...ROUTED, create: true } },
    });
    targets.push({ mirror, client });
  }
  const lake = run.targets.includes("lake")
    ? stack.use(await TestLake.start(new TestMirror(mirrors, NAME), selection))
    : undefined;
  const holder = dialects.includes("postgres")
    ? stack.use(await mirrors.connect(`${NAME}_to`))
    : undefined;

  const change = () => runLogged(run, source, history.change());
  const migrate = () => runLogged(run, source, history.migrate());
  const pickTable = () => random.pick(history.shapes).name;
  const required = new RequiredFaults();
  const faults: Record<string, () => Promise<unknown>> = {
    crash: required.add("a crash", async () => {
      await mirrors.node.crash();
      await change();
      await migrate();
      await mirrors.startNode();
      return true;
    }),
    cut: required.add("a cut connection", () => cutConnections(source)),
    async lock() {
      const lock = `lock table ${pickTable()}`;
      // The table can be missing or in use.
      await holder?.run(`rollback; begin; set local lock_timeout = 100; ${lock}`).catch(() => {});
    },
    unlock: async () => await holder?.run("rollback"),
    async reread() {
      const table = pickTable();
      await random.pick(targets).mirror.post("reread", { table });
      await lake?.reread(table);
    },
  };

  for (let step = 1; step <= run.length; step++) {
    const kind = random.next();
    if (kind < FAULT_SHARE) {
      const [name, inject] = random.pick(Object.entries(faults));
      log.push(`== fault: ${name}`);
      await inject();
    } else await (kind < FAULT_SHARE + MIGRATION_SHARE ? migrate() : change());
    if (step === run.length) await required.injectMissing(change);
    // The delay spreads the steps over the phases of the mirror.
    await sleep(random.between(0, isPublished ? 80 : 10));
    if (step % CHECK_STEPS !== 0 && step !== run.length) continue;
    log.push(`== check after step ${step}`);
    await holder?.run("rollback");
    await Promise.all(
      history.shapes.flatMap((shape) => targets.map((it) => waitUntilEqual(source, it, shape))),
    );
    for (const shape of history.shapes) {
      if (shape.key.length === 0) await lake?.reread(shape.name);
      await lake?.equal(shape.name, shape.key);
    }
  }
  assert.equal(await lake?.countDeadLetters() ?? 0, 0);
  for (const { mirror, client } of targets) {
    assert.equal((await mirrors.api(`pipelines/${mirror.name}`)).dead_letters, 0);
    // `verify` cannot compare a table without a key in SQLite.
    if (client.dialect === "sqlite") continue;
    const verification = await mirror.post("verify");
    assert(verification.equal, JSON.stringify(verification));
  }
}

async function createDatabase(
  { mirrors, mysql }: MirrorRun,
  dialect: DatabaseClient["dialect"],
  name: string,
): Promise<DatabaseClient> {
  switch (dialect) {
    case "postgres":
      await mirrors.run("postgres", `create database ${name} strategy file_copy`);
      return await postgresClientAt(mirrors.urlOf(name));
    case "mysql":
      await mysql!.run(`create database ${name} character set utf8mb4`);
      return await mysqlClientAs(mysql!, name, "root");
    case "sqlite":
      await Deno.mkdir(join(mirrors.folder, name));
      return await sqliteClient(join(mirrors.folder, name));
  }
}

/** Returns whether there was a connection to cut. */
async function cutConnections(source: DatabaseClient): Promise<boolean> {
  if (source.dialect === "postgres") {
    const results = await source.run(
      "select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'conveyor%'",
    );
    return results.flat().includes("t");
  }
  const ids = await source.run(
    "select id from information_schema.processlist where user = 'root' and id <> connection_id()",
  );
  const kills = await Promise.allSettled(ids.map(([id]) => source.run(`kill ${id}`)));
  return kills.some(({ status }) => status === "fulfilled");
}

async function waitUntilEqual(
  source: DatabaseClient,
  { mirror, client }: Target,
  shape: Shape,
): Promise<void> {
  if (shape.key.length === 0) {
    const schema = source.dialect === "postgres" ? "public" : `.*${NAME}_from`;
    await mirror.says(
      new RegExp(`no primary key in ${schema}.${shape.name}.*reread ${mirror.name}`),
    );
    await mirror.post("reread", { table: shape.name });
  }
  const expected = expectTable("mirror", [], await readTable(source, shape));
  let state = "";
  await until(`${mirror.name} has table ${shape.name}`, async () => {
    const difference = await compareTable(client, expected);
    if (difference === undefined) return true;
    state = `${difference}\n${await mirror.status()}`;
    return undefined;
  }, { everyMs: 400, state: () => state });
}
