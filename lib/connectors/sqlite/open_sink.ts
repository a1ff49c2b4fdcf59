import { SqlSink } from "../../steps/database/sql/sink.ts";
import { SQLITE, SqliteConnection } from "./dialect.ts";
import type { SinkContext, SinkMethods, Step } from "../../steps/step.ts";
import type { SqlOptions } from "../../steps/database/sql/options.ts";

type Options = SqlOptions & { readonly path: string };

export function openSink(
  options: Options,
  context: SinkContext,
): Step & SinkMethods<"replica" | "exactlyOnce"> {
  return new SqlSink(SQLITE, () => new SqliteConnection(options, context), options, context);
}
