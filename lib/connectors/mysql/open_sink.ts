import { MYSQL, MysqlConnection, type Options } from "./write/dialect.ts";
import { SqlSink } from "../../steps/database/sql/sink.ts";
import type { SinkContext, SinkMethods, Step } from "../../steps/step.ts";

export function openSink(
  options: Options,
  context: SinkContext,
): Step & SinkMethods<"replica" | "exactlyOnce"> {
  return new SqlSink(MYSQL, () => new MysqlConnection(options, context), options, context);
}
