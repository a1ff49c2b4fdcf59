import type { StageStatus } from "./core/mod.ts";

export type RepeatWarning = {
  readonly kind: "repeated" | "rerouted" | "reshaped" | "rekeyed" | Doubt;
  readonly text: string;
};

/** The cases in which a sink does not get each record once and in order, although no node has crashed. */
export function findRepeatWarnings(
  { repeatedCount, reroutedCount, reshapedCount, rekeyedCount }: StageStatus["health"],
): RepeatWarning[] {
  const warnings: RepeatWarning[] = [];
  if (repeatedCount > 0) {
    const text = `${countOf(repeatedCount, "was", "were")} sent a second time to keep the order: ` +
      "the service had accepted records behind one that was retried; " +
      "with ordering: none, each is sent once";
    warnings.push({ kind: "repeated", text });
  }
  if (reroutedCount > 0) {
    const text = `${countOf(reroutedCount, "arrives", "arrive")} after later ones: ` +
      "an edit has changed the way of waiting records to this sink";
    warnings.push({ kind: "rerouted", text });
  }
  if (reshapedCount > 0) {
    const text = `${countOf(reshapedCount, "can", "can")} arrive a second time: ` +
      "an edit or a service has changed parts that the sink had written";
    warnings.push({ kind: "reshaped", text });
  }
  if (rekeyedCount > 0) {
    const text = `${countOf(rekeyedCount, "can", "can")} arrive a second time, with another ` +
      "idempotency key: a request with an unknown outcome could not be repeated after a stop or an edit";
    warnings.push({ kind: "rekeyed", text });
  }
  return warnings;
}

/** Why a sink may have written a call whose records it gets again. */
export type Doubt = "suspended" | "cancelled" | "timeout";

export const DOUBT_WARNINGS: Readonly<Record<Doubt, string>> = {
  suspended: "this node was suspended during a call for longer than records.owner_timeout_secs; " +
    "if another node has taken over, the batch can have arrived a second time, after newer records",
  cancelled:
    "a batch can arrive a second time: its call was cancelled, since a partition has moved " +
    "or the node had no contact with a majority",
  timeout: "a batch can arrive a second time: the service has not answered its call in time",
};

function countOf(count: number, singular: string, plural: string): string {
  return count === 1 ? `1 record ${singular}` : `${count} records ${plural}`;
}
