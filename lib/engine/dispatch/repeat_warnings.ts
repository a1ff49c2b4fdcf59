import type { StageStatus } from "./core/mod.ts";

export type RepeatWarning = {
  readonly kind: "repeated" | "rerouted" | "reshaped";
  readonly text: string;
};

/** The cases in which a sink does not get each record once and in order, although no node has crashed. */
export function findRepeatWarnings(
  { repeatedCount, reroutedCount, reshapedCount }: StageStatus["health"],
): RepeatWarning[] {
  const warnings: RepeatWarning[] = [];
  if (repeatedCount > 0) {
    const text = `${repeatedCount} records were sent a second time to keep their order: ` +
      "the service had written them before a record that was retried; " +
      "with `ordering: none`, each is sent once";
    warnings.push({ kind: "repeated", text });
  }
  if (reroutedCount > 0) {
    const text = `${reroutedCount} records arrive after later ones: ` +
      "they waited for another stage when an edit led them to this sink";
    warnings.push({ kind: "rerouted", text });
  }
  if (reshapedCount > 0) {
    const text = `${reshapedCount} records can arrive a second time: ` +
      "the sink had written them, and an edit or a service has changed their parts since";
    warnings.push({ kind: "reshaped", text });
  }
  return warnings;
}
