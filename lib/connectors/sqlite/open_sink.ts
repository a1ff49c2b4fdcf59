import { SqlSink } from "../../databases/sql/sink.ts";
import { SQLITE, SqliteConnection } from "./dialect.ts";
import { restrictDatabase } from "./private_database.ts";
import type { SinkContext } from "../../steps/step.ts";
import type { SqlOptions } from "../../databases/sql/options.ts";
import type { SqliteColumn } from "./table.ts";

type Options = SqlOptions & { readonly path: string };

export async function openSink(
  options: Options,
  context: SinkContext,
): Promise<SqlSink<SqliteColumn>> {
  if (context.takesDeadLetters && !context.mode.job?.isDryRun) {
    restrictDatabase(await context.files.resolve(options.path, "database"));
  }
  return new SqlSink(SQLITE, () => new SqliteConnection(options, context), options, context);
}
