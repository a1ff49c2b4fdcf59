import { withDestination } from "./cutover/destination.ts";
import { type Options, POSTGRES, PostgresConnection } from "./write/dialect.ts";
import { SqlSink } from "../../steps/database/sql/sink.ts";
import { Loads } from "./write/loads.ts";
import type { SinkContext, SinkMethods, Step } from "../../steps/step.ts";

export function openSink(options: Options, context: SinkContext): Step & SinkMethods {
  const loads = context.keep("loads", () => new Loads());
  const connect = () => new PostgresConnection(options, context, loads);
  const cutover: SinkMethods<"cutover"> = {
    withDestination: (signal, task) => withDestination(options, context, signal, task),
  };
  return Object.assign(new SqlSink(POSTGRES, connect, options, context), cutover);
}
