/** Reads all rows into a temporary file, in one transaction. */
import type { Run } from "../../databases/changes/ports.ts";
import type { WholeOptions } from "../../databases/whole/options.ts";
import type { WholeTable } from "../../databases/whole/read_whole.ts";
import { beginReading } from "./read_only_file.ts";
import { profilesOf, RowSpool } from "./row_spool.ts";
import { openSourceFile } from "./source_file.ts";
import { findTables } from "./source_tables.ts";
import { formatTable } from "./table_format.ts";

export async function openWhole(
  options: WholeOptions & { readonly path: string },
  run: Run,
  cleanUp: AsyncDisposableStack,
): Promise<WholeTable[]> {
  using file = await openSourceFile(options.path, run);
  const { database } = file;
  const spool = cleanUp.use(new RowSpool(database, run));
  await beginReading(database, run.context, run.signal);
  const tables: WholeTable[] = [];
  for (const table of findTables(database, options, run.context.status)) {
    const profiles = profilesOf(table);
    await spool.add(table, table.select, profiles);
    const { format, toTuple } = formatTable(table, profiles, run.context.status);
    tables.push({
      name: table.name,
      lastId: table.lastId,
      format,
      async *scan() {
        for await (const rows of spool.read(table)) yield rows.map(toTuple);
      },
    });
  }
  file.checkUnchanged();
  return tables;
}
