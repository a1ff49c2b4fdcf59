/** What `copy --data-dir` costs: for a first load, and for a night without changes. */
import { join } from "@std/path";
import { openTarget } from "../../tests/e2e/copy/postgres_target.ts";
import { copy, jobFolder } from "../../tests/support/jobs.ts";
import { isMet } from "../../tests/support/needs/mod.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { MissingTool } from "./support/tools.ts";

type Pair = {
  readonly work: string;
  readonly beside: string;
  /** The arguments of both copies in a round. Round 0 is not measured. */
  readonly argsOf: (round: number) => readonly [measured: string, other: string];
};

const ROWS = 1_000_000;
const TABLES = 100;
const FILES = 10_000;

export const nightly: Bench = {
  name: "nightly",
  title: "copy --data-dir with PostgreSQL; medians of alternating runs",
  async run({ scale, rounds }) {
    if (!await isMet("postgres")) throw new MissingTool("on Debian: apt-get install postgresql");
    await using folder = await jobFolder();
    await using source = await openTarget();
    await using target = await openTarget();
    const secondsOf = async (args: string): Promise<number> => {
      const start = performance.now();
      const env = { FROM: source.location, TO: target.location };
      const { code, err } = await copy(folder.path, args.split(" "), { env });
      if (code !== 0) throw new Error(`copy ${args} has failed: ${err}`);
      return (performance.now() - start) / 1_000;
    };
    const [rows = 0, tables = 0, files = 0] = [ROWS, TABLES, FILES].map((it) =>
      Math.ceil(it * scale)
    );
    await source.run(createTable("orders", rows));
    for (let i = 0; i < tables; i++) await source.run(createTable(`t${i}`, 1_000));
    await source.run("vacuum analyze");
    await secondsOf("env:FROM orders.csv --table orders");
    await writeFiles(join(folder.path, "many"), files);
    await writeFiles(join(folder.path, "one"), 1);
    const results = [["work", "seconds", "beside", "seconds", "ratio"]];
    for (const { work, beside, argsOf } of pairsOf(rows, tables, files)) {
      const times: [number, number][] = [];
      for (let round = 0; round <= rounds; round++) {
        const [measured, other] = argsOf(round);
        times.push([await secondsOf(measured), await secondsOf(other)]);
      }
      const medianOf = (side: 0 | 1): number =>
        percentile(times.slice(1).map((it) => it[side]), 0.5);
      results.push([
        work,
        format(medianOf(0), 2),
        beside,
        format(medianOf(1), 2),
        format(medianOf(0) / medianOf(1), 2),
      ]);
    }
    return results;
  },
};

function pairsOf(rows: number, tables: number, files: number): Pair[] {
  const cursor = "--cursor updated_at --overlap 1h";
  const first = (work: string, id: string, args: string, flags = ""): Pair => {
    const name = (side: string, round: number): string =>
      `${args} --into ${side}_${id}${round}${id === "all" ? "${record.metadata.table}" : ""}`;
    return {
      work: `first load of ${work}`,
      beside: "a plain copy",
      argsOf: (
        round,
      ) => [`${name("night", round)} --data-dir ${id}${round}${flags}`, name("plain", round)],
    };
  };
  return [
    {
      work: `no change in ${tables} tables`,
      beside: "one table",
      argsOf: () => [
        `env:FROM env:TO --table t* ${cursor} --data-dir tables`,
        `env:FROM env:TO --table t0 --into single ${cursor} --data-dir table`,
      ],
    },
    {
      work: `no change in ${files} files`,
      beside: "one file",
      argsOf: () => [
        "many/ env:TO --into many --data-dir files",
        "one/ env:TO --into one --data-dir file",
      ],
    },
    first(`a CSV file of ${rows} rows`, "csv", "orders.csv env:TO"),
    first(`a table of ${rows} rows`, "orders", "env:FROM env:TO --table orders", ` ${cursor}`),
    first(`${tables} tables of 1000 rows`, "all", "env:FROM env:TO --table t*", ` ${cursor}`),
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
