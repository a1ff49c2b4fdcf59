/** Says which rules for headers hold for a source that an earlier release has run. */
import type { SourceContext } from "../../steps/step.ts";

export type HeaderRules = {
  /** A job of 0.5.0 continues with the header that it took then, where a new job is refused. */
  readonly acceptsDoubt: boolean;
  /** A later step hides data, and a doubtful header can be a row. */
  readonly hidesRows?: boolean;
};

/** Since 0.6.0, a job keeps its types before its first record. One with records but no types is therefore older. */
export function hasReadRecords({ mode, positions, sequenceOf }: SourceContext): boolean {
  if (mode.kind !== "continuing_job") return false;
  return [...positions?.().keys() ?? []].some((partition) => (sequenceOf?.(partition) ?? 0n) > 0n);
}
