/** A file to another format. */
import { join } from "@std/path";
import { writeCsv } from "../csv_to_sql.ts";
import type { Job } from "../job.ts";
import { NULL_WORD, writeCsvWithNulls, writeParquet } from "./order_files.ts";
import { conveyorCopy, peer } from "./programs.ts";
import { checked, fileTarget } from "./targets.ts";

type Conversion = {
  readonly name: string;
  readonly title: string;
  readonly writeInput: (dir: string, count: number) => Promise<string>;
  readonly outputName: string;
  /** Set if the input is CSV that has this word for null. */
  readonly nullWord?: string;
};

export const convertJob: Job = jobOf({
  name: "convert",
  title: "CSV to Parquet",
  writeInput: (dir, count) => writeCsv(join(dir, "orders.csv"), count),
  outputName: "out.parquet",
});

export const convertNullJob: Job = jobOf({
  name: "convert_null",
  title: "CSV with --null to Parquet",
  writeInput: writeCsvWithNulls,
  outputName: "out.parquet",
  nullWord: NULL_WORD,
});

export const convertParquetJob: Job = jobOf({
  name: "convert_parquet",
  title: "Parquet to CSV",
  writeInput: writeParquet,
  outputName: "out.csv",
});

function jobOf({ name, title, writeInput, outputName, nullWord }: Conversion): Job {
  return {
    name,
    title,
    records: 1_000_000,
    async prepare(dir, count) {
      const input = await writeInput(dir, count);
      const output = join(dir, outputName);
      const flags = nullWord === undefined ? [] : ["--null", nullWord];
      const from = nullWord === undefined
        ? `'${input}'`
        : `read_csv('${input}', nullstr = '${nullWord}')`;
      const statements = `set threads = 1; copy (from ${from}) to '${output}'`;
      const runs = new Map(checked(fileTarget(output), count, [
        ...conveyorCopy([input, output, ...flags]),
        ...peer("duckdb, one thread", ["duckdb", "-c", statements]),
      ]));
      return { runs, [Symbol.asyncDispose]: () => Promise.resolve() };
    },
  };
}
