/** A job that reads its input again in each run would collect the same dead letters for ever. */
import { tryParseJson } from "../../base/mod.ts";
import type { AttemptEnding, Job, Run } from "../../cluster/state/mod.ts";
import { JsonObject } from "../../model/record/mod.ts";

type Outcome = { readonly ending: AttemptEnding; readonly addedLines: readonly string[] };

/** Returns the numbers of the dead letters from before an attempt whose place it has taken. */
export function findOutdatedLetters({ spec, letters }: Job, run: Run, outcome: Outcome): number[] {
  const { continues, replaces } = spec.traits;
  if (run.trigger === "replay" || (continues && !run.isFromStart)) return [];
  const earlier = letters.filter(({ period }) => period?.start === run.period?.start);
  const hasReadAll = outcome.ending === "succeeded" || outcome.ending === "dead_letters";
  if (replaces && hasReadAll) return earlier.map(({ number }) => number);
  // The input can have lost a record meanwhile, whose dead letter is then its only copy.
  const byContent = Map.groupBy(earlier, ({ line }) => contentOf(line));
  return outcome.addedLines.flatMap((line) => byContent.get(contentOf(line))?.pop()?.number ?? []);
}

function contentOf(line: string): string {
  const { stage_id, payload_text, payload_base64, metadata } = Object(tryParseJson(line));
  // The parsed payload would have rounded numbers.
  const payload = JsonObject.parse(line)?.get("payload");
  return JSON.stringify([stage_id, metadata?.table, payload, payload_text, payload_base64]);
}
