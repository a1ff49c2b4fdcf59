/** What a job with `--data-dir` costs: for a first load, and for a night without changes. `sync.ts` adds its rows. */
import { join } from "@std/path";
import { openTarget } from "../../tests/e2e/copy/postgres_target.ts";
import { jobFolder, writeManifest } from "../../tests/support/jobs.ts";
import { isMet } from "../../tests/support/needs/mod.ts";
import { PROGRAM, type Program } from "../program.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { runMeasured } from "./pipelines/copy/measure.ts";
import { measureSync } from "./sync.ts";
import { MissingTool } from "./support/tools.ts";
import { findBaseline } from "./support/versions.ts";

/** Returns the arguments of a run. `version` is the same in all rounds, and `run` is never repeated. */
type Command = (version: string, run: string) => string | Promise<string>;

type Pair = {
  readonly work: string;
  readonly measured: Command;
  readonly beside: string;
  readonly other: Command;
};

type Sizes = { readonly rows: number; readonly tables: number; readonly files: number };

const ROWS = 1_000_000;
const TABLES = 100;
const FILES = 10_000;
const CURSOR = "--cursor updated_at --overlap 1h";

export const nightly: Bench = {
  name: "nightly",
  title: "jobs with --data-dir or --sync, and PostgreSQL; medians of alternating runs",
  async run({ scale, rounds }) {
    if (!await isMet("postgres")) throw new MissingTool("on Debian: apt-get install postgresql");
    await using folder = await jobFolder();
    await using source = await openTarget();
    await using target = await openTarget();
    const dir = folder.path;
    const env = { FROM: source.location, TO: target.location };
    const secondsOf = async ({ command, cwd }: Program, args: string): Promise<number> =>
      (await runMeasured([...command, ...args.split(" ")], { cwd, env })).seconds;
    const sizes = {
      rows: Math.ceil(ROWS * scale),
      tables: Math.ceil(TABLES * scale),
      files: Math.ceil(FILES * scale),
    };
    await source.run(createTable("orders", sizes.rows));
    for (let i = 0; i < sizes.tables; i++) await source.run(createTable(`t${i}`, 1_000));
    await source.run("vacuum analyze");
    await secondsOf(PROGRAM, `copy env:FROM ${dir}/orders.csv --table orders`);
    await writeFiles(join(dir, "many"), sizes.files);
    await writeFiles(join(dir, "one"), 1);
    const baseline = findBaseline();
    const results = [["work", "seconds", "beside", "seconds", "ratio", "of the baseline's time"]];
    for (const { work, measured, beside, other } of pairsOf(dir, sizes)) {
      const times: Record<"ours" | "other" | "baseline", number>[] = [];
      for (let round = 0; round <= rounds; round++) {
        const time = async (program: Program, command: Command, name: string): Promise<number> =>
          await secondsOf(program, await command(name, `${name}${round}`));
        times.push({
          ours: await time(PROGRAM, measured, "ours"),
          other: await time(PROGRAM, other, "other"),
          baseline: baseline ? await time(baseline, measured, "baseline") : NaN,
        });
      }
      // Round 0 fills the caches and the lists of loads.
      const medianOf = (value: (round: typeof times[number]) => number): string =>
        format(percentile(times.slice(1).map(value), 0.5), 2);
      results.push([
        work,
        medianOf((it) => it.ours),
        beside,
        medianOf((it) => it.other),
        medianOf((it) => it.ours / it.other),
        baseline ? medianOf((it) => it.ours / it.baseline) : "",
      ]);
    }
    return [...results, ...await measureSync({ scale, rounds })];
  },
};

function pairsOf(dir: string, { rows, tables, files }: Sizes): Pair[] {
  const again = (id: string, args: string, suffix = ""): Command => (version) =>
    `copy ${args} --into ${version}_${id}${suffix} --data-dir ${dir}/${version}_${id}`;
  const first = (work: string, id: string, args: string, flags = "", suffix = ""): Pair => ({
    work: `first load of ${work}`,
    measured: (_, run) =>
      `copy ${args} --into ${run}_${id}${suffix} --data-dir ${dir}/${run}_${id}${flags}`,
    beside: "a plain copy",
    other: (_, run) => `copy ${args} --into ${run}_${id}${suffix}`,
  });
  const withStep = (work: string, id: string, source: string): Pair => {
    const other: Command = async (_, run) => {
      const name = `${run}-${id}`;
      const sink = `postgres: { url: { env: TO }, table: ${run}_${id}, create: true }`;
      const steps = `[{ filter: "record.json.id % 10 != 0" }]`;
      await writeManifest(dir, `source: { ${source} }, steps: ${steps}, sink: { ${sink} }`, name);
      return `once -f ${dir}/${name}.yaml`;
    };
    return {
      work: `${work} through a filter`,
      measured: async (...it) => `${await other(...it)} --data-dir ${dir}/${it[1]}_${id}`,
      beside: "no directory",
      other,
    };
  };
  const eachTable = "${record.metadata.table}";
  const allTables = "env:FROM env:TO --table t*";
  return [
    {
      work: `no change in ${tables} tables`,
      measured: again("tables", `${allTables} ${CURSOR}`, eachTable),
      beside: "one table",
      other: again("table", `env:FROM env:TO --table t0 ${CURSOR}`),
    },
    {
      work: `no change in ${files} files`,
      measured: again("files", `${dir}/many/ env:TO`),
      beside: "one file",
      other: again("file", `${dir}/one/ env:TO`),
    },
    first(`a CSV file of ${rows} rows`, "csv", `${dir}/orders.csv env:TO`),
    first(`a table of ${rows} rows`, "orders", "env:FROM env:TO --table orders", ` ${CURSOR}`),
    first(`${tables} tables of 1000 rows`, "all", allTables, ` ${CURSOR}`, eachTable),
    withStep("that file", "lines", `file: { path: ${dir}/orders.csv, detectTypes: true }`),
    withStep("that table", "rows", "postgres: { url: { env: FROM }, table: orders }"),
  ];
}

function createTable(name: string, rows: number): string {
  return `create table ${name} (id bigint primary key, code text, total numeric(12, 2), note text, updated_at timestamptz);
    insert into ${name} select i, md5(i::text), i / 100.0, repeat('note ', 8), '2020-01-01'::timestamptz + i * interval '1 minute'
      from generate_series(1, ${rows}) i;
    create index on ${name} (updated_at)`;
}

async function writeFiles(folder: string, count: number): Promise<void> {
  await Deno.mkdir(folder);
  for (let i = 0; i < count; i++) {
    await Deno.writeTextFile(join(folder, `${i}.csv`), `id,note\n${i},note\n`);
  }
}
