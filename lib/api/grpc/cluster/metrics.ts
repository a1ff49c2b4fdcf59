import type { GetMetricsResponse } from "../../../../proto/gen/conveyor_etl/router/GetMetricsResponse.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { MetricValues } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { checkNames, RequestErrors } from "../rpc/validation.ts";

/** RouterAdmin.GetMetrics. */
export function addGetMetrics(
  methods: MethodRegistrar,
  { GetMetrics }: RouterAdminDefinition,
  getValues: MetricValues,
): void {
  methods.unary(GetMetrics, async ({ metric_names }): Promise<GetMetricsResponse> => {
    const errors = new RequestErrors();
    checkNames(errors, "metric_names", metric_names);
    errors.throwIfAny();
    const values = [...await getValues()];
    return { metrics: Object.fromEntries(values.filter(nameFilter(metric_names))) };
  });
}

/** A name selects all series of a metric; a name with labels selects one. No names select all. */
function nameFilter(names: readonly string[]): (series: readonly [string, number]) => boolean {
  if (names.length === 0) return () => true;
  const selected = new Set(names);
  return ([name]) => selected.has(name) || selected.has(name.replace(/\{.*$/s, ""));
}
