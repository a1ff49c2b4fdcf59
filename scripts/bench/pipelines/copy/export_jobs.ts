/** A PostgreSQL table to a file. */
import { join } from "@std/path";
import { writeCsv } from "../csv_to_sql.ts";
import type { Job } from "../job.ts";
import { runMeasured } from "./measure.ts";
import { psqlCopy, startDatabase, TABLE } from "./postgres.ts";
import { conveyorCopy, peer, sling } from "./programs.ts";
import { checked, fileTarget } from "./targets.ts";

export const exportCsvJob: Job = exportJobOf("export_csv", "CSV", "csv");
export const exportJsonJob: Job = exportJobOf("export_jsonl", "JSON lines", "jsonl");
export const exportJob: Job = exportJobOf("export", "Parquet", "parquet");

function exportJobOf(name: string, format: string, extension: string): Job {
  return {
    name,
    title: `a PostgreSQL table to ${format}`,
    records: 1_000_000,
    async prepare(dir, count) {
      const input = await writeCsv(join(dir, "orders.csv"), count);
      await using stack = new AsyncDisposableStack();
      const { url, client } = stack.use(await startDatabase());
      await client.query(TABLE);
      await runMeasured(psqlCopy(url, "from", input));
      await client.query("vacuum freeze orders");
      const output = join(dir, `out.${extension}`);
      const csv = join(dir, "psql.csv");
      const ours = conveyorCopy([url, output, "--table", "orders"]);
      const psql = peer("psql \\copy to CSV", psqlCopy(url, "to", csv));
      // Sling writes Parquet with a DuckDB that it downloads.
      const others = extension === "parquet"
        ? []
        : sling(dir, { url, table: "public.orders" }, { file: output });
      const runs = new Map([
        ...checked(fileTarget(output), count, ours),
        ...checked(fileTarget(csv), count, psql),
        ...checked(fileTarget(output), count, others),
      ]);
      const kept = stack.move();
      return { runs, [Symbol.asyncDispose]: () => kept.disposeAsync() };
    },
  };
}
