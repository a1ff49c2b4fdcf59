import { MYSQL, MysqlConnection, type Options } from "./write/dialect.ts";
import { SqlSink } from "../../steps/database/sql/sink.ts";
import type { Step, StepContext } from "../../steps/step.ts";

export function openSink(options: Options, context: StepContext): Step {
  return new SqlSink(MYSQL, () => new MysqlConnection(options, context), options, context);
}
