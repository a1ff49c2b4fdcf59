import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { STAGE_OPTIONS } from "./stage_options.ts";

type Step = { readonly name: string; readonly isBulk?: boolean; readonly bulkRecords?: number };

/** The description of the option `batch`, with the sinks that have a larger default. */
export function describeBatch(steps: readonly Step[]): string {
  const { description } = STAGE_OPTIONS.batch;
  const { batchRecords, bulkFactor } = DELIVERY_LIMITS;
  const bySize = Map.groupBy(
    steps.filter(({ isBulk }) => isBulk),
    ({ bulkRecords }) => bulkRecords ?? batchRecords * bulkFactor,
  );
  const defaults = Array.from(bySize, ([size, sinks]) => {
    const names = new Intl.ListFormat("en-GB").format(sinks.map(({ name }) => `\`${name}\``));
    return `for ${names} ${size.toLocaleString("en-GB")}`;
  });
  return [description, ...defaults].join(", ");
}
