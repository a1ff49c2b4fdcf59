import { withDestination } from "./cutover/destination.ts";
import type { Destination } from "../../steps/database/cutover/ports.ts";
import { type Options, POSTGRES, PostgresConnection } from "./write/dialect.ts";
import { SqlSink } from "../../steps/database/sql/sink.ts";
import { Loads } from "./write/loads.ts";
import type { Step, StepContext } from "../../steps/step.ts";

export function openSink(options: Options, context: StepContext, previous: Step | undefined): Step {
  const loads = (previous as { readonly loads: Loads } | undefined)?.loads ?? new Loads();
  const connect = () => new PostgresConnection(options, context, loads);
  return Object.assign(new SqlSink(POSTGRES, connect, options, context, previous), {
    loads,
    withDestination: <T>(signal: AbortSignal, task: (destination: Destination) => Promise<T>) =>
      withDestination(options, context, signal, task),
  });
}
