/** What `copy --sync` costs beside `--replace`, for few changes and for all. */
import { openTarget } from "../../tests/e2e/copy/postgres_target.ts";
import { PROGRAM } from "../program.ts";
import { type BenchOptions, format, percentile, type Rows } from "./bench.ts";
import { runMeasured } from "./pipelines/copy/measure.ts";
import type { Run } from "./pipelines/job.ts";

const ROWS = 2_000_000;
const CHANGES = 200;
const KEYS = { integer: "i::bigint", UUID: "md5(i::text)::uuid" } as const;

/** Returns rows for the table of `nightly`. */
export async function measureSync({ scale, rounds }: BenchOptions): Promise<Rows> {
  await using source = await openTarget();
  await using target = await openTarget();
  const env = { FROM: source.location, TO: target.location };
  const rowCount = Math.ceil(ROWS * scale);
  const copy = async (flag: string): Promise<Run> => {
    // Neither run may pay for the dead rows of the last one.
    for (const { run } of [source, target]) await run("vacuum analyze");
    const args = ["copy", "env:FROM", "env:TO", flag, "--timeout", "1h"];
    return await runMeasured([...PROGRAM.command, ...args], { cwd: PROGRAM.cwd, env });
  };
  const results: string[][] = [];
  for (const [name, key] of Object.entries(KEYS)) {
    const fill = async (count: number): Promise<void> => {
      await target.run("drop table if exists t");
      await source.run(createTable(key, count));
      await copy("--replace");
    };
    await fill(Math.ceil(rowCount / 10));
    await source.run(scatter(Math.ceil(rowCount / 10), 0));
    const small = await copy("--sync");
    await fill(rowCount);
    const times: Record<"few" | "all" | "replace", Run>[] = [];
    for (let round = 0; round < rounds; round++) {
      await source.run(scatter(rowCount, round));
      const few = await copy("--sync");
      await source.run("update t set total = total + 1");
      times.push({ few, all: await copy("--sync"), replace: await copy("--replace") });
    }
    const medianOf = (value: (round: typeof times[number]) => number): string =>
      format(percentile(times.map(value), 0.5), 2);
    const rowOf = (work: string, kind: "few" | "all"): string[] => [
      `sync of ${work} in ${rowCount} rows, ${name} key`,
      medianOf((it) => it[kind].seconds),
      "--replace",
      medianOf((it) => it.replace.seconds),
      medianOf((it) => it[kind].seconds / it.replace.seconds),
    ];
    const mibOf = ({ usage }: Run): number => (usage?.peakBytes ?? NaN) / 2 ** 20;
    results.push(rowOf(`${CHANGES} changes`, "few"), rowOf("all changes", "all"), [
      `peak MiB of those ${CHANGES} changes`,
      medianOf((it) => mibOf(it.few)),
      "a tenth of the rows",
      format(mibOf(small), 2),
      medianOf((it) => mibOf(it.few) / mibOf(small)),
    ]);
  }
  return results;
}

function createTable(key: string, count: number): string {
  return `drop table if exists t;
    create table t as select ${key} as id, i as number, md5(i::text) as code, (i / 100.0)::numeric(12, 2) as total,
      repeat('note ', 8) as note, '2020-01-01'::timestamptz + i * interval '1 minute' as updated_at
      from generate_series(1, ${count}) i;
    alter table t add primary key (id)`;
}

/** Half of the changes are deletes. */
function scatter(count: number, round: number): string {
  const step = Math.ceil(2 * count / CHANGES);
  return `update t set note = 'changed' where number % ${step} = ${round};
    delete from t where number % ${step} = ${Math.floor(step / 2) + round}`;
}
