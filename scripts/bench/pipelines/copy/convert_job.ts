import { join } from "@std/path";
import { writeCsv } from "../csv_to_sql.ts";
import type { Job } from "../job.ts";
import { conveyorCopy, peer } from "./programs.ts";
import { checked, fileTarget } from "./targets.ts";

export const convertJob: Job = {
  name: "convert",
  title: "CSV to Parquet",
  records: 1_000_000,
  async prepare(dir, count) {
    const input = await writeCsv(join(dir, "orders.csv"), count);
    const output = join(dir, "orders.parquet");
    const statements = `set threads = 1; copy (from '${input}') to '${output}'`;
    const runs = new Map(checked(fileTarget(output), count, [
      ...conveyorCopy([input, output]),
      ...peer("duckdb, one thread", ["duckdb", "-c", statements]),
    ]));
    return { runs, [Symbol.asyncDispose]: () => Promise.resolve() };
  },
};
