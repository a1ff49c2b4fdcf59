/** The contract of losses.ts for the readers of tables that only a job runs. */
import assert from "node:assert/strict";
import { jobCommand, jobFolder, read, writeManifest } from "../../support/jobs.ts";
import { uniqueName } from "../../support/shared_servers.ts";
import type { TestDatabase } from "./database_servers.ts";

/** Returns the arguments of a job that appends the new rows of a table to `out.jsonl`. */
export type TableJob = (url: string, table: string, folder: string) => Promise<string[]>;

export function nightlyCopy(url: string, table: string): Promise<string[]> {
  return Promise.resolve(["copy", url, "out.jsonl", "--table", table, "--cursor", "batch"]);
}

export async function onceFromSqlite(
  path: string,
  table: string,
  folder: string,
): Promise<string[]> {
  const source = JSON.stringify({ sqlite: { path, table, cursor: ["batch"] } });
  await writeManifest(folder, `source: ${source}, sink: { file: out.jsonl }`);
  return ["once", "-f", "job.yaml"];
}

/** A transaction commits late during the first run, and rows vanish before the second. */
export async function checkJob(database: TestDatabase, job: TableJob): Promise<void> {
  await using folder = await jobFolder();
  const table = uniqueName();
  const args = [...await job(database.url, table, folder.path), "--data-dir", "state"];
  // SQLite has one writer at a time, so a row is late only among rows with the same cursor.
  await database.run(`create table ${table} (id int primary key, batch int not null);
    insert into ${table} values (1, 1), (3, 1)`);
  const commit = await database.begin(`insert into ${table} values (2, 1)`);
  assert.deepEqual(await runJob(folder.path, args, commit), [1, 2, 3]);

  await database.run(`insert into ${table} values (4, 2); delete from ${table};
    insert into ${table} values (5, 3)`);
  assert.deepEqual(await runJob(folder.path, args), [1, 2, 3, 5]);
}

/** Calls `commit` when the job reports its wait. Returns the ids in the target. */
async function runJob(
  folder: string,
  args: readonly string[],
  commit?: () => Promise<unknown>,
): Promise<number[]> {
  const [command = "", ...rest] = jobCommand(args);
  await using child = new Deno.Command(command, {
    args: rest,
    cwd: folder,
    stdin: "null",
    stdout: "null",
    stderr: "piped",
  }).spawn();
  let printed = "";
  let committed: Promise<unknown> | undefined;
  for await (const text of child.stderr.pipeThrough(new TextDecoderStream())) {
    printed += text;
    if (printed.includes("wait for open transactions")) await (committed ??= commit?.());
  }
  assert.equal((await child.status).code, 0, printed);
  const lines = (await read(folder, "out.jsonl")).split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line).id);
}
