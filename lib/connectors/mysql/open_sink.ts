import { MYSQL, MysqlConnection, type Options } from "./write/dialect.ts";
import { SqlSink } from "../../databases/sql/sink.ts";
import type { SinkContext } from "../../steps/step.ts";
import type { MysqlColumn } from "./columns/table.ts";

export function openSink(options: Options, context: SinkContext): SqlSink<MysqlColumn> {
  return new SqlSink(MYSQL, () => new MysqlConnection(options, context), options, context);
}
