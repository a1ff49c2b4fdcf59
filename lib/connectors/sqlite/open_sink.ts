import { SqlSink } from "../../databases/sql/sink.ts";
import { SQLITE, SqliteConnection } from "./dialect.ts";
import type { SinkContext } from "../../steps/step.ts";
import type { SqlOptions } from "../../databases/sql/options.ts";
import type { SqliteColumn } from "./table.ts";

type Options = SqlOptions & { readonly path: string };

export function openSink(options: Options, context: SinkContext): SqlSink<SqliteColumn> {
  return new SqlSink(SQLITE, () => new SqliteConnection(options, context), options, context);
}
