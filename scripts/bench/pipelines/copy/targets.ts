/** The targets of the benchmark `copy`. Each run starts with an empty target, and must fill it. */
import { asyncBufferFromFile, parquetMetadataAsync } from "hyparquet";
import type pg from "pg";
import { countLines } from "../file_job.ts";
import { expectCount } from "../job.ts";
import type { Contender } from "./programs.ts";

export type Target = {
  reset(): Promise<void>;
  countRows(): Promise<number>;
};

/** Makes each run reset `target` first, and fail unless it leaves `count` rows there. */
export function checked(
  target: Target,
  count: number,
  contenders: readonly Contender[],
): Contender[] {
  return contenders.map(([name, start]) => [name, async () => {
    await target.reset();
    const run = await start();
    expectCount(name, await target.countRows(), count);
    return run;
  }]);
}

/** The table `orders`. Without `create`, the program creates it. */
export function postgresTarget(client: pg.Client, create = ""): Target {
  return {
    async reset() {
      await client.query(`drop table if exists orders, conveyor_tables; ${create}`);
      await client.query("checkpoint");
    },
    async countRows() {
      const { rows } = await client.query("select count(*) from orders");
      return Number(rows[0].count);
    },
  };
}

/** A file of CSV with a header, JSON lines or Parquet, by its extension. */
export function fileTarget(path: string): Target {
  return {
    reset: () => removeIfPresent(path),
    async countRows() {
      if (path.endsWith(".parquet")) {
        return Number((await parquetMetadataAsync(await asyncBufferFromFile(path))).num_rows);
      }
      const headerLines = path.endsWith(".csv") ? 1 : 0;
      return await countLines(path) - headerLines;
    },
  };
}

export async function removeIfPresent(path: string): Promise<void> {
  try {
    await Deno.remove(path);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
