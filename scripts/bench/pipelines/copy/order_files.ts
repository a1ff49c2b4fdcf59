/** The input files of the benchmark `copy`, beside plain CSV. Each function returns the path. */
import { join } from "@std/path";
import { PROGRAM } from "../../../program.ts";
import { FIELDS, writeCsv } from "../csv_to_sql.ts";
import { orderOf, writeLines } from "../job.ts";
import { runMeasured } from "./measure.ts";

export const NULL_WORD = "NA";

/** Writes orders in which every column has `NULL_WORD` as one value in 23. */
export async function writeCsvWithNulls(dir: string, count: number): Promise<string> {
  const path = join(dir, "nulls.csv");
  await Deno.writeTextFile(path, `${FIELDS.join()}\n`);
  const lineOf = (id: number): string =>
    Object.values(orderOf(id)).map((value, i) => id % 23 === i + 10 ? NULL_WORD : value).join();
  await writeLines(path, count, lineOf);
  return path;
}

/** Also writes `orders.csv`, with the same rows. */
export async function writeParquet(dir: string, count: number): Promise<string> {
  const csv = await writeCsv(join(dir, "orders.csv"), count);
  const path = join(dir, "orders.parquet");
  await runMeasured([...PROGRAM.command, "copy", csv, path]);
  return path;
}
