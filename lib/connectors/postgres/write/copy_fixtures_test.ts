/** Holds `COPY` against the ordinary statement, which calls of fewer rows take. */
import assert from "node:assert/strict";
import postgres from "postgres";
import { createDatabase, uniqueName } from "../../../../tests/support/shared_servers.ts";
import { integerBetween, type Rng, seededRng } from "../../../base/mod.ts";
import { systemClock } from "../../../base/system.ts";
import { openSource, openStep } from "../../../engine/catalog/open_step.ts";
import { ReadBatch, RecordList, StepRecord, toSourceBatch } from "../../../model/record/mod.ts";
import { readOffer } from "../../../loads/fixtures_test.ts";
import { record, testContext } from "../../../steps/fixtures_test.ts";
import { StageNotices } from "../../../steps/stage_notices.ts";
import { MIN_COPIED_ROWS } from "./loads.ts";
import { POSTGRES_SINK } from "../sink.ts";
import { POSTGRES_SOURCE } from "../source.ts";

export const SEED: number = Number(Deno.env.get("PROPERTY_SEED") ?? 1);
/** A column that shows which statement has added its row. */
export const VIA = "via text default substring(current_query() from '[a-z]+')";

const NEVER = new AbortController().signal;
const json = String.raw;
const TEXTS = [
  ...['""', '" a "', json`"a\tb"`, json`"a\nb\r\n"`, json`"\\."`, json`"\n\\.\n"`, json`"\\N"`],
  ...[json`"\\"`, json`"\"\/\b\f"`, '"null"', '"é"', json`"\\x41"`, "1.50", "true", '{"a": [1]}'],
];
const DOCUMENTS = [...TEXTS, "[]", '{"a":\t"x",\n"a": null}', json`{"a":"\\\n"}`, "1e2"];

/** By type: JSON that it takes. */
const VALUES: Readonly<Record<string, readonly string[]>> = {
  "text": [...TEXTS, `"${"long é ".repeat(99)}"`],
  "varchar(3)": ['"ab"', '"ab "', '""', "12"],
  "char(3)": ['"a"', '"abc  "'],
  "smallint": ["1", '"-2"', "1.0", "1e2", '""', '" 3 "'],
  "bigint": ["9223372036854775807", "-0"],
  "numeric(5, 2)": ["1.05", '"NaN"', "-0.00", "1e-2", '"1"'],
  "real": ["0.1", "-0", "1.2345679", '"Infinity"'],
  "float8": ["0.30000000000000004", "1e308", "5e-324"],
  "boolean": ["true", "false", '"no"', "1"],
  "date": ['"2026-03-01"', '"04/04/2026"', '"infinity"', '"0044-03-15 BC"', '"2026-03-01T00:00"'],
  "timestamp(3)": ['"2026-03-29T02:30:00"', '"2026-03-01 10:00:00.123Z"', '"2026-03-01"'],
  "timestamptz": ['"2026-03-29T02:30:00"', '"2026-03-01T10:00:00.123456+05:30"', '"-infinity"'],
  "time": ['"24:00"', '"10:00:00.5"'],
  "interval": ['"1 year -2 days 03:00"', '"P1DT2H"', "0"],
  "uuid": ['"C0000000-0000-0000-0000-00000000000A"', '""'],
  "bytea": [json`"\\x00095c0aff"`, json`"a\\\\b"`, '""', '"é"'],
  "json": DOCUMENTS,
  "jsonb": DOCUMENTS,
  "jsonb not null": DOCUMENTS,
  "mood": ['"sad"', json`"a\tb"`],
  "positive": ["1", '"2"'],
  "hstore": [json`{"a\\": "\"\t", "b": null}`, '"a=>1"'],
  "xml": [json`"<a>\n</a>"`, '"text"'],
  "money": ["1.05", '"$2.00"'],
  "int[]": ["[1, null]", "[[1], [2]]", '"[0:1]={1,2}"', "[]"],
  "text[]": [json`["a\tb", "\\N", "NULL", "\"", null]`],
  "jsonb[]": ['[{"a": 1}, "x"]'],
  "pair": [json`{"n": 1, "t": "a\t\\"}`, '{"n": null}'],
};
/** Most columns refuse them, or need the ordinary statement for them. */
const STRAYS = [
  ...[json`"\u0000"`, json`{"a":"\u0000"}`, json`"\ud83d"`, json`"\\ud83d\ude00"`, '"😀"', '"now"'],
  ...[json`"\ud83d\ude00"`, json`"\u00e9\u0009"`, json`["\u20ac"]`, '"a\tb"', json`"\q"`, "[1,]"],
  ...['"2026-03-01T10:00:00+02:00"', '"10:00+02"', '"1.2.2026"', "99999", "-1", "1.5", "01"],
  ...['"abc   "', '"007"', '"+1"', "1.005", "1.23456789", '"03/04/2026"', '"10:00:00.1234567"'],
];
export const TYPES: readonly string[] = Object.keys(VALUES);
export const ALL_VALUES: readonly string[] = [...new Set([Object.values(VALUES), STRAYS].flat(2))];

export type TestTarget = AsyncDisposable & {
  readonly url: string;
  /** Returns the last rows, their values joined by commas. */
  run(statements: string): Promise<string[]>;
};

/** `settings`: those of its sessions, as in `alter database`. */
export async function createTarget(
  encoding = "UTF8",
  settings: readonly string[] = [],
): Promise<TestTarget> {
  const stack = new AsyncDisposableStack();
  const first = stack.use(await createDatabase());
  const name = uniqueName();
  const admin = postgres(first.url);
  await admin.unsafe(`create database ${name} encoding '${encoding}' template template0`);
  for (const it of settings) await admin.unsafe(`alter database ${name} set ${it}`);
  await admin.end();
  const url = first.url.replace(/\w+$/, name);
  // The same text in every database.
  const connection = { DateStyle: "ISO", TimeZone: "UTC", IntervalStyle: "postgres" };
  const sql = stack.adopt(postgres(url, { max: 1, onnotice() {}, connection }), (it) => it.end());
  const run = async (statements: string) =>
    (await sql.unsafe(statements).values()).map((row) => String(row));
  await run(`set bytea_output = hex; set extra_float_digits = 3; create extension hstore;
    create type mood as enum ('sad', E'a\\tb'); create type pair as (n int, t text);
    create domain positive as int check (value > 0)`);
  return { url, run, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

export const ODD_SETTINGS: readonly string[] = [
  "DateStyle = 'German, DMY'",
  "TimeZone = 'Asia/Kolkata'",
  "IntervalStyle = sql_standard",
  "bytea_output = escape",
  "extra_float_digits = 0",
  "standard_conforming_strings = off",
];

export type Written = { readonly results: string[]; readonly warnings: readonly string[] };

/** Writes the records in calls of `size`, with a new sink. */
export async function writeInCalls(
  options: object,
  records: RecordList,
  size: number,
  afterCall?: () => Promise<unknown>,
): Promise<Written> {
  const status = new StageNotices(systemClock);
  const sink = openStep(
    POSTGRES_SINK,
    { table: "t", serverSettings: false, ...options },
    testContext({ status }),
  );
  const positions = [...records.indexes.keys()];
  const results: string[] = [];
  try {
    for (let at = 0; at < records.length; at += size) {
      const some = await sink.call(records.pick(positions.slice(at, at + size)), NEVER);
      results.push(...some.map((it) => it.kind === "failed" ? it.error : it.kind));
      await afterCall?.();
    }
  } finally {
    await sink.close();
  }
  return { results, warnings: status.warnings };
}

/** Returns the number of rows that `COPY` has added. */
async function compare(
  target: TestTarget,
  columns: readonly string[],
  options: object,
  records: RecordList,
): Promise<number> {
  const names = columns.map((it) => it.split(" ")[0]);
  const write = async (size: number) => {
    await target.run(`drop table if exists t; create table t (${columns}, ${VIA})`);
    const written = await writeInCalls({ url: target.url, ...options }, records, size);
    const rows = await target.run(`select row(${names})::text from t order by 1`);
    const [copied] = await target.run("select count(*) from t where via = 'copy'");
    return { outcome: { ...written, rows }, copiedCount: Number(copied) };
  };
  const ordinary = await write(MIN_COPIED_ROWS - 1);
  const { outcome, copiedCount } = await write(MIN_COPIED_ROWS);
  assert.equal(ordinary.copiedCount, 0);
  assert.deepEqual(outcome, ordinary.outcome);
  return copiedCount;
}

function pick<T>(rng: Rng, items: readonly T[]): T {
  return items[integerBetween(rng, 0, items.length)] as T;
}

function payloadOf(id: number | string, values: readonly string[], space = ""): string {
  return `{"id":${id},${values.map((value, i) => `${space}"c${i}":${space}${value}`)}}`;
}

function valuesFor(rng: Rng, types: readonly string[]): string[] {
  return types.map((type) => pick(rng, ["null", ...VALUES[type] as string[]]));
}

function columnsFor(types: readonly string[]): string[] {
  return ["id int primary key", ...types.map((type, i) => `c${i} ${type}`)];
}

/** Each round has other types. In every second, the last row has any value, or repeats a key. */
export async function compareRecords(target: TestTarget, rounds: number): Promise<void> {
  const rng = seededRng(SEED);
  const plain = TYPES.filter((it) => !/\[|pair/.test(it));
  for (let round = 0; round < rounds; round++) {
    const isClean = round % 2 === 0;
    const types = Array.from(
      { length: 6 },
      (_, i) => isClean ? plain[(3 * round + i) % plain.length] as string : pick(rng, plain),
    );
    const payloads = Array.from(
      { length: MIN_COPIED_ROWS },
      (_, id) => payloadOf(id, valuesFor(rng, types), round % 4 < 2 ? "" : " "),
    );
    if (!isClean) {
      const values = valuesFor(rng, types).with(0, pick(rng, ALL_VALUES));
      payloads[payloads.length - 1] = payloadOf(pick(rng, [1, '"2"', 999, 999]), values);
    }
    const records = RecordList.of(payloads.map((it) => record(it)));
    const options = { key: pick(rng, [[], ["id"]]), serverSettings: round % 3 !== 0 };
    const copiedCount = await compare(target, columnsFor(types), options, records);
    if (isClean) assert.equal(copiedCount, records.length, `round ${round}: ${types}`);
  }
}

/** With arrays among the columns, `COPY` gets only the lines of the source. */
export async function compareLines(
  source: TestTarget,
  target: TestTarget,
  { withRareCases = false } = {},
): Promise<void> {
  const rng = seededRng(SEED);
  const count = 4 * MIN_COPIED_ROWS;
  const columns = columnsFor(TYPES);
  const payloads = Array.from({ length: count }, (_, id) => payloadOf(id, valuesFor(rng, TYPES)));
  await source.run(`drop table if exists s; create table s (${columns})`);
  const records = RecordList.of(payloads.map((it) => record(it)));
  await writeInCalls({ url: source.url, table: "s" }, records, count);
  const json = `c${TYPES.indexOf("json")}`;
  await source.run(`update s set ${json} = 'null' where id % 9 = 0`);
  // The source gives the base type of a domain, so that a column with the domain is not like it.
  const alike = columns.map((it) => it.replace("positive", "int"));
  const names = columns.map((it) => it.split(" ")[0]);
  const select = (table: string) => `select row(${names})::text from ${table} order by id`;

  const lines = await readLines(source.url, "s");
  assert.equal(lines.length, count);
  // The first call reads the table.
  assert.equal(await compare(target, alike, { key: ["id"] }, lines), count - MIN_COPIED_ROWS);
  assert.deepEqual(await target.run(select("t")), await source.run(select("s")));

  const strict = alike.with(0, `id int check (id <> ${count - 2})`);
  assert.equal(await compare(target, strict, {}, lines), count - 2 * MIN_COPIED_ROWS);
  if (!withRareCases) return;

  const narrow = alike.map((it) => it.replace("numeric(5, 2)", "numeric(5, 1)"));
  assert.equal(await compare(target, narrow, {}, lines), 0);

  await source.run(`update s set ${json} = E' [1]\\n' where id = ${count - 1}`);
  await compare(target, alike, {}, await readLines(source.url, "s"));
  assert.deepEqual(await target.run(select("t")), await source.run(select("s")));
}

/** The same rows by each strategy of a write: as lines, as cells, as `COPY` of records, and by the ordinary statement. */
export async function compareStrategies(source: TestTarget, target: TestTarget): Promise<void> {
  const rng = seededRng(SEED);
  const count = 4 * MIN_COPIED_ROWS;
  // Lines need equal types, and the others no arrays. A value of `json` can need a literal.
  const types = TYPES.filter((it) => !/\[|pair|positive|^json$|not null|money/.test(it));
  const columns = columnsFor(types);
  const payloads = Array.from({ length: count }, (_, id) => payloadOf(id, valuesFor(rng, types)));
  await source.run(`drop table if exists s; create table s (${columns})`);
  const given = RecordList.of(payloads.map((it) => record(it)));
  await writeInCalls({ url: source.url, table: "s" }, given, count);
  const names = columns.map((it) => it.split(" ")[0]);
  const select = (table: string) => `select row(${names})::text from ${table} order by id`;
  for (const form of ["lines", "cells", "records"] as const) {
    const made = new Set<number>();
    const records = await readLines(source.url, "s", form, (at) => made.add(at));
    assert.equal(await compare(target, columns, { key: ["id"] }, records), count, form);
    assert.deepEqual(await target.run(select("t")), await source.run(select("s")), form);
    await target.run("truncate t");
    made.clear();
    await writeInCalls({ url: target.url }, records, MIN_COPIED_ROWS);
    // The first call reads the table, and each later one makes its first record.
    assert.equal(made.size, form === "records" ? count : MIN_COPIED_ROWS + 3, form);
  }
}

/** The records of a whole read, as delivery gives them to a sink. `form`: the one that they have besides. */
export async function readLines(
  url: string,
  table: string,
  form: "lines" | "cells" | "records" = "lines",
  onRecord: (position: number) => void = () => {},
): Promise<RecordList> {
  const lists: RecordList[] = [];
  const context = testContext({ mode: { kind: "whole_job", job: {} } });
  await readOffer(openSource(POSTGRES_SOURCE, { url, table }, context), {
    onRead(pushed) {
      const records = toSourceBatch(pushed);
      const batch = new ReadBatch(records, { sourceId: "", partition: 0, wallMs: 0 });
      const indexes = Array.from({ length: records.length }, (_, i) => i);
      const first = RecordList.concat(lists).length;
      const origin = {
        recordAt(at: number) {
          onRecord(first + at);
          return new StepRecord(batch, at, at);
        },
        ...form === "lines" && { linesOf: records.linesOf.bind(records) },
        ...form === "cells" && { addCells: records.addCells.bind(records) },
      };
      lists.push(RecordList.from(origin, indexes, indexes.map((i) => records.sizeAt(i))));
    },
  });
  return RecordList.concat(lists);
}
