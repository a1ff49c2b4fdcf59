import { PostgresConversions } from "./convert/conversions.ts";
import { withDestination } from "./cutover/destination.ts";
import { type Options, POSTGRES, PostgresConnection } from "./write/dialect.ts";
import { SqlSink } from "../../databases/sql/sink.ts";
import { Loads } from "./write/loads.ts";
import { withJobSettings } from "../../steps/options/server_settings.ts";
import type { SinkContext, SinkMethods, Step } from "../../steps/step.ts";

export function openSink(
  written: Options & { readonly convert: Record<string, string> },
  context: SinkContext,
): Step & SinkMethods {
  const options = withJobSettings(written, context);
  const loads = context.keep("loads", () => new Loads());
  const connect = () => new PostgresConnection(options, context, loads);
  const cutover: SinkMethods<"cutover"> = {
    withDestination: (signal, task) => withDestination(options, context, signal, task),
  };
  const dialect = { ...POSTGRES, conversions: new PostgresConversions(options.convert) };
  return Object.assign(new SqlSink(dialect, connect, options, context), cutover);
}
