// Loads CSV files of many dialects into new and existing tables. A table is then right, or unchanged.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { copy, jobFolder } from "../../../support/jobs.ts";
import type { DatabaseClient, Kind } from "../../copy/database_clients.ts";
import { assertNoOtherColumns, compareRows, readTable } from "../comparison.ts";
import { type SavedTable, saveTable } from "../histories/csv.ts";
import { Deck } from "../histories/deck.ts";
import { expectTable, type Row, type Shape } from "../model.ts";
import type { JobRun } from "./run.ts";

type Load = {
  readonly name: string;
  /** The target is a new table, or one with fitting types, or one with text columns. */
  readonly table: typeof TABLES[number];
  readonly mode: keyof typeof FLAGS;
  /** Without the flags that describe the dialect, a job may refuse the files. */
  readonly hasFlags: boolean;
};

const TABLES = ["new", "typed", "text"] as const;
const FLAGS = {
  append: ["--append"],
  replace: ["--replace"],
  key: ["--key=id", "--write=keepRow=last"],
};
const OLD_ROW = { id: "99" };

export async function runDialects(run: JobRun): Promise<void> {
  const modes = new Deck(run.random, ["append", "replace", "key"] as const);
  for (let i = 0; i < run.length; i++) {
    const table = TABLES[i % TABLES.length]!;
    // Each kind of table gets rows, since a load with flags must succeed.
    const hasFlags = i < TABLES.length || run.random.chance(0.5);
    await checkLoad(run, { name: `load_${i}`, table, mode: modes.draw(), hasFlags });
  }
}

async function checkLoad({ random, target, log }: JobRun, load: Load): Promise<void> {
  const { name, mode, hasFlags } = load;
  const saved = saveTable(random);
  const shape = { name, key: ["id"], hasCursor: false, columns: saved.columns };
  await using folder = await jobFolder();
  await Deno.mkdir(join(folder.path, "in"));
  for (const [path, bytes] of saved.files) await Deno.writeFile(join(folder.path, path), bytes);
  if (load.table !== "new") await createTable(target, load, saved);
  const before = await readIfPresent(target, shape);
  const args = ["in/*.csv", target.location, "--into", name, ...FLAGS[mode]];
  if (hasFlags) args.push(...saved.flags);
  const { code, out, err } = await copy(folder.path, [...args, "-o", "json"], {
    env: { TZ: "Asia/Kolkata" },
  });
  log.push(`== ${load.table} table: copy ${args.join(" ")}`, `${err}exit code ${code}`);
  const after = await readIfPresent(target, shape);
  if (hasFlags) assert.equal(code, 0, "the exit code");
  if (code === 1 || (code === 3 && mode === "replace")) return assert.deepEqual(after, before);

  assert(after !== undefined, "the table exists");
  const { input, found } = toSameNotation(load, saved, after);
  const expected = expectTable(mode, before ?? [], { ...shape, rows: input });
  const [result] = JSON.parse(out).pipelines;
  if (code === 3) {
    const fresh = found.filter(({ id }) => id !== OLD_ROW.id);
    const keptCount = before?.length ?? 0;
    const known = new Set(input.map((row) => JSON.stringify(row)));
    assert.equal(found.length, fresh.length + keptCount);
    assert.deepEqual(fresh.filter((row) => !known.has(JSON.stringify(row))), []);
    if (mode === "append") assert.equal(fresh.length + result.dead, input.length);
    return;
  }
  assert.equal(code, 0, "the exit code");
  const difference = compareRows(expected, found);
  if (difference !== undefined) assert.fail(difference);
  assert.equal(
    result.repeatedKeys ?? 0,
    mode === "key" ? saved.repeatedKeyCount : 0,
    "repeatedKeys",
  );
}

async function createTable(client: DatabaseClient, load: Load, saved: SavedTable): Promise<void> {
  const parts = saved.columns.map(({ name, kind }) =>
    `${name} ${load.table === "text" && name !== "id" ? "text" : client.types[kind]}`
  );
  if (load.mode === "key") parts.push("primary key (id)");
  await client.run(
    `create table ${load.name} (${parts}); insert into ${load.name} (id) values (${OLD_ROW.id})`,
  );
}

async function readIfPresent(
  client: DatabaseClient,
  shape: Shape,
): Promise<readonly Row[] | undefined> {
  const spellings = (await client.run(client.columnsOf(shape.name))).flat();
  if (spellings.length === 0) return undefined;
  await assertNoOtherColumns(client, shape);
  return (await readTable(client, shape, spellings)).rows;
}

/** Returns the rows of the files and of the table, with each column as text or as values in both. */
function toSameNotation(
  load: Load,
  { columns, rows, nullWord }: SavedTable,
  stored: readonly Row[],
): { input: Row[]; found: Row[] } {
  const nullAs = load.hasFlags || nullWord === "" ? null : nullWord;
  const isText = columns.map(({ name, kind }, i) => {
    if (name === "id" || load.table === "typed") return false;
    if (load.table === "text" || kind === "text" || kind === "code") return true;
    // A new column has the text of the files if that leaves its type open, and then in all rows.
    const texts = new Set(rows.map((row) => row[i]?.text ?? nullAs));
    return stored.every((row) => texts.has(row[name] ?? null));
  });
  const input = rows.map((row) =>
    Object.fromEntries(
      columns.map(({ name }, i) => [name, row[i]?.[isText[i] ? "text" : "value"] ?? nullAs]),
    )
  );
  const found = stored.map((row) =>
    Object.fromEntries(columns.map(({ name, kind }, i) => {
      const text = row[name] ?? null;
      return [name, isText[i] ? text : normalize(text, kind)];
    }))
  );
  return { input, found };
}

/** Databases print the same value in different ways. */
function normalize(text: string | null, kind: Kind): string | null {
  if (text === null || !/^(-?\d|t|f)/.test(text)) return text;
  switch (kind) {
    case "amount":
      return /^-?\d+(\.\d\d?)?$/.test(text) ? Number(text).toFixed(2) : text;
    case "boolean":
      return { 0: "false", 1: "true" }[text] ?? text;
    case "timestamp":
      return text.replace("T", " ").replace(/\.0+$/, "");
    default:
      return text;
  }
}
