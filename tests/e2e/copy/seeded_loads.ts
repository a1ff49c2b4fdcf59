// Loads seeded files into new and existing tables. The table is then right, or unchanged.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { seededRng } from "../../../lib/base/rng.ts";
import { copy, jobFolder } from "../../support/jobs.ts";
import type { DatabaseClient } from "./database_clients.ts";
import { type Cell, type Column, pick, type SavedTable, saveTable } from "./seeded_files.ts";

type Row = readonly (string | null)[];
type Target = "new" | "typed" | "text";

const TARGETS: readonly Target[] = ["new", "typed", "text"];
const OLD_ID = "99";

export async function testSeededLoads(
  t: Deno.TestContext,
  client: DatabaseClient,
  firstSeed: number,
  count: number,
): Promise<void> {
  const loaded = new Set<Target>();
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    const target = TARGETS[seed % TARGETS.length] as Target;
    await t.step(`seed ${seed}`, async () => {
      if (await load(client, seed, target)) loaded.add(target);
    });
  }
  assert.equal(loaded.size, TARGETS.length, "each kind of target got rows");
}

/** Returns whether the copy has succeeded. */
async function load(client: DatabaseClient, seed: number, target: Target): Promise<boolean> {
  const rng = seededRng(seed);
  const saved = saveTable(rng);
  const { columns } = saved;
  const mode = pick(rng, ["--append", "--replace", "--key=id"]);
  const hasFlags = pick(rng, [true, false]);
  const table = `load_${seed}`;
  await using folder = await jobFolder();
  await Deno.mkdir(join(folder.path, "in"));
  for (const [name, bytes] of saved.files) await Deno.writeFile(join(folder.path, name), bytes);
  if (target !== "new") {
    const types = columns.map(({ name, kind }, i) =>
      `${name} ${target === "text" && i > 0 ? "text" : client.types[kind]}`
    );
    await client.run(
      `create table ${table} (${types}${mode === "--key=id" ? ", primary key (id)" : ""});
      insert into ${table} (id) values (${OLD_ID})`,
    );
  }
  const before = await readRows(client, table, columns);
  const args = ["in/*.csv", client.location, "--into", table, mode, ...hasFlags ? saved.flags : []];
  const { code, out, err } = await copy(folder.path, [...args, "-o", "json"], {
    env: { TZ: "Asia/Kolkata" },
  });
  const after = await readRows(client, table, columns);
  const context = `${target}: copy ${args.join(" ")}\n${err}`;
  if (hasFlags) assert.equal(code, 0, context);
  if (code === 1 || (code === 3 && mode === "--replace")) {
    assert.deepEqual(after, before, context);
    return false;
  }
  const rows = mode === "--key=id"
    ? [...new Map(saved.rows.map((row) => [row[0]?.value, row])).values()]
    : saved.rows;
  const fresh = after?.filter(([id]) => id !== OLD_ID) ?? [];
  assert.equal(after?.length, fresh.length + (target === "new" || mode === "--replace" ? 0 : 1));
  const nullAs = hasFlags || saved.nullWord === "" ? null : saved.nullWord;
  const forms = columns.map((column, i) => formOf(target, column, i, saved, fresh, nullAs));
  const expect = (row: readonly Cell[]): string =>
    JSON.stringify(row.map((cell, i) => cell === null ? nullAs : cell[forms[i] ?? "value"]));
  const found = fresh.map((row) =>
    JSON.stringify(row.map((it, i) => forms[i] === "text" ? it : normalize(it, columns[i])))
  );
  const [result] = JSON.parse(out).pipelines;
  if (code === 3) {
    const known = new Set(saved.rows.map(expect));
    assert.deepEqual(found.filter((row) => !known.has(row)), [], context);
    if (mode === "--append") assert.equal(found.length + result.dead, rows.length, context);
    return false;
  }
  assert.equal(code, 0, context);
  assert.deepEqual(found.sort(), rows.map(expect).sort(), context);
  assert.equal(result.repeatedKeys ?? 0, saved.rows.length - rows.length, context);
  return true;
}

/** A new column can have the text of the file, if that leaves its type open. It then has it in all rows. */
function formOf(
  target: Target,
  { kind }: Column,
  i: number,
  { rows }: SavedTable,
  found: readonly Row[],
  nullAs: string | null,
): "value" | "text" {
  if (i === 0 || target === "typed") return "value";
  if (target === "text" || kind === "text" || kind === "code") return "text";
  const texts = new Set(rows.map((row) => row[i]?.text ?? nullAs));
  return found.every((row) => texts.has(row[i] ?? null)) ? "text" : "value";
}

/** Databases print the same value in different ways. */
function normalize(text: string | null, column: Column | undefined): string | null {
  if (text === null || !/^(-?\d|t|f)/.test(text)) return text;
  switch (column?.kind) {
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

/** Undefined if there is no such table. It must have no other columns. */
async function readRows(
  client: DatabaseClient,
  table: string,
  columns: readonly Column[],
): Promise<Row[] | undefined> {
  const names = (await client.run(client.columnsOf(table))).flat();
  if (names.length === 0) return undefined;
  assert.deepEqual(names.map((it) => it.toLowerCase()).sort(), columns.map((it) => it.name).sort());
  const list = columns.map(({ name }) =>
    client.hexOf(names.find((it) => it.toLowerCase() === name) ?? "")
  );
  const rows = await client.run(`select ${list} from ${table}`);
  return rows.map((row) =>
    row.map((hex) => hex === "null" ? null : Buffer.from(hex, "hex").toString())
  );
}
