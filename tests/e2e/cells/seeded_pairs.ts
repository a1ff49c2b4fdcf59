// Copies seeded rows from each source to each sink, with cells and without. A user must see no difference.
// Seed 0 has plain values. Odd seeds have awkward values, and even seeds also values that targets refuse.
//
// CELLS=SOURCE:SINK:SEEDS selects other cases, such as `csv:sqlite:7` or `*:parquet:1..30`.
// With BASELINE_BUNDLE, the bundle in that folder makes the copy without cells.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { seededRng } from "../../../lib/base/rng.ts";
import { findBaseline } from "../../../scripts/bench/support/versions.ts";
import type { Program } from "../../../scripts/program.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { findDifferences, type Outcome } from "./differences.ts";
import { openPlaces, type Places } from "./places.ts";
import { countCells, countRecords, disableCells, shrinkBatches } from "./probes.ts";
import { runCopy } from "./run_copy.ts";
import { CSV } from "./sources/csv.ts";
import { jsonLinesSource } from "./sources/json_lines.ts";
import { MYSQL } from "./sources/mysql.ts";
import { PARQUET } from "./sources/parquet.ts";
import { POSTGRES } from "./sources/postgres.ts";
import type { Input, Source } from "./sources/source.ts";
import { SQLITE } from "./sources/sqlite.ts";
import { levelOf, makeTable, type Table } from "./table.ts";
import {
  existingCsv,
  existingJsonLines,
  newCsv,
  newJsonLines,
  newParquet,
} from "./targets/files.ts";
import { tableSink } from "./targets/tables.ts";
import type { Sink, Target } from "./targets/target.ts";

const SOURCES: Readonly<Record<string, Source>> = {
  postgres: POSTGRES,
  mysql: MYSQL,
  sqlite: SQLITE,
  csv: CSV,
  parquet: PARQUET,
  jsonl: jsonLinesSource(false),
  masked: jsonLinesSource(true),
};
const SINKS: Readonly<Record<string, Sink>> = {
  csv: newCsv,
  jsonl: newJsonLines,
  parquet: newParquet,
  postgres: tableSink("postgres"),
  mysql: tableSink("mysql"),
  sqlite: tableSink("sqlite"),
  csv_append: existingCsv,
  jsonl_append: existingJsonLines,
};
/** The share of the rows of a plain table that must pass as cells, and not as records. */
const MIN_CELL_SHARE = 0.6;

type Case = {
  readonly table: Table;
  readonly input: Input;
  readonly target: Target;
  readonly places: Places;
  readonly needsCells: boolean;
};

/** `seeds` is a number, or a range such as `1..30`. */
export async function testSeededPairs(
  t: Deno.TestContext,
  mysqlServer: TestMysql,
  seeds: string,
): Promise<void> {
  const selection = Deno.env.get("CELLS");
  const [sourceName = "*", sinkName = "*", range = seeds] = selection?.split(":") ?? [];
  await using stack = new AsyncDisposableStack();
  stack.use(shrinkBatches());
  const places = await openPlaces(stack, mysqlServer);
  const withoutAwkwardCells = new Set([...Object.keys(SOURCES), ...Object.keys(SINKS).map(toSink)]);
  for (const seed of parseSeeds(range)) {
    for (const [from, source] of select(SOURCES, sourceName)) {
      const rng = seededRng(hashOf(`${from}:${seed}`));
      const table = makeTable(rng, levelOf(seed), source);
      const input = await source.create(table, places, rng);
      for (const [to, sink] of select(SINKS, sinkName)) {
        const name = `${from}:${to}:${seed}`;
        // Between equal types, the lines of COPY pass unchanged.
        const needsOtherTypes = from === "postgres" && to === "postgres";
        const target = sink({
          rng: seededRng(hashOf(name)),
          table,
          places,
          needsOtherTypes,
          isFromDatabase: from in places.clients,
        });
        const isJson = from === "jsonl" || from === "masked";
        await t.step(`CELLS=${name}`, async () => {
          const cellCount = await compare({
            table,
            input,
            target,
            places,
            needsCells: !(isJson && to === "jsonl_append"),
          });
          if (table.level === "plain" || cellCount === 0) return;
          withoutAwkwardCells.delete(from);
          withoutAwkwardCells.delete(toSink(to));
        });
      }
    }
  }
  if (selection !== undefined) return;
  assert.deepEqual([...withoutAwkwardCells], [], "each source and sink has cells of awkward rows");
}

/** Returns the number of rows that were read as cells. */
async function compare(testCase: Case): Promise<number> {
  const { table, input, target } = testCase;
  const without = await copyWithoutCells(testCase);
  const context = [
    `copy ${argumentsOf(input, target).join(" ")}`,
    `columns: ${table.columns.map(({ name }) => name).join(", ")}`,
    `target: ${target.before || "new"}`,
  ].join("\n");
  const report = `${context}\n${without.messages.join("\n")}\n${without.summary}`;
  assert([0, 3].includes(without.code), `the copy without cells has not finished:\n${report}`);
  using cells = countCells();
  using records = table.level === "plain" && testCase.needsCells ? countRecords() : undefined;
  const differences = findDifferences(without, await copy(testCase));
  assert(differences.length === 0, `${context}\n${differences.join("\n")}`);
  if (records !== undefined) {
    const { length } = table.rows;
    const counts = `of ${length} rows, ${cells.count} were cells and ${records.count} records`;
    assert.equal(without.code, 0, report);
    assert(cells.count >= length * MIN_CELL_SHARE, `${context}\n${counts}`);
    // A step reads each row as a record.
    const stepCount = input.flags.includes("--mask") ? length : 0;
    assert(records.count - stepCount <= length * (1 - MIN_CELL_SHARE), `${context}\n${counts}`);
  }
  return cells.count;
}

async function copyWithoutCells(testCase: Case): Promise<Outcome> {
  using _ = disableCells();
  return await copy(testCase, findBaseline());
}

async function copy({ input, target, places }: Case, program?: Program): Promise<Outcome> {
  await target.reset();
  const rejectsPath = join(places.folder, "rejects.jsonl");
  const result = await runCopy(argumentsOf(input, target), rejectsPath, program);
  return { ...result, output: await target.read() };
}

function argumentsOf(input: Input, target: Target): string[] {
  return [input.location, target.location, ...input.flags, ...target.flags];
}

function toSink(name: string): string {
  return `to ${name}`;
}

function select<T>(all: Readonly<Record<string, T>>, name: string): [string, T][] {
  const selected = Object.entries(all).filter(([it]) => name === "*" || it === name);
  assert(selected.length > 0, `CELLS: ${name} is not one of ${Object.keys(all).join(", ")}`);
  return selected;
}

function parseSeeds(range: string): number[] {
  const [first = NaN, last = first] = range.split("..").map(Number);
  assert(first <= last, `CELLS: ${range} is neither a seed nor a range such as 1..30`);
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

/** Gives each case its own random numbers, so that it is the same when it runs alone. */
function hashOf(text: string): number {
  return [...text].reduce((hash, it) => Math.imul(hash, 31) + it.charCodeAt(0), 0);
}
