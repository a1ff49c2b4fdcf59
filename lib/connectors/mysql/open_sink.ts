import { MYSQL, MysqlConnection, type Options } from "./write/dialect.ts";
import { SqlSink } from "../../databases/sql/sink.ts";
import { withJobSettings } from "../../steps/options/server_settings.ts";
import type { SinkContext } from "../../steps/step.ts";
import type { MysqlColumn } from "./columns/table.ts";

export function openSink(written: Options, context: SinkContext): SqlSink<MysqlColumn> {
  const options = withJobSettings(written, context);
  return new SqlSink(MYSQL, () => new MysqlConnection(options, context), options, context);
}
