/** Rates of all pipelines since the page was opened, for the small lines in the list. */
import type { PipelineSummary } from "../../../http/api/contract.ts";
import { Series } from "./series.ts";

const POINTS = 24;

const rates = new Map<string, Series>();

export function recordRates(pipelines: readonly PipelineSummary[], at: number): void {
  for (const { id, accepted_per_second: rate } of pipelines) {
    let series = rates.get(id);
    if (series === undefined) rates.set(id, series = new Series(["rate"], POINTS));
    series.add(at, { rate });
  }
}

export function ratesOf(id: string): readonly (number | null)[] {
  return rates.get(id)?.values.rate ?? [];
}
