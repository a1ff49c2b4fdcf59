/** What becomes of the heads of a database that has lost writes. */
import { PROGRESS_TABLE } from "../dialect.ts";
import { describeLoss, firstHead, type Head, inGeneration, resumeOffsetOf } from "./head.ts";
import type { StoredHead } from "./progress_table.ts";
import type { Witness } from "./witnesses.ts";

/** A partition as the cluster and the database know it. */
export type Comparison = {
  readonly witness: Witness;
  readonly stored: StoredHead | undefined;
  readonly generation: string;
  readonly canRewind: boolean;
  readonly earliestOffset: () => bigint;
  /** As of the time of `witness`. */
  readonly finishedOffset: bigint;
  /** This node has taken the source back since the setback. */
  readonly isRewound: boolean;
};

/** Why heads are missing. Only after a restore are their rows known to be missing too. */
export type Cause = "restored" | "emptied" | "new_target";

/** The value of `warning` by which an operator has the rows written again. */
const RESUME = "resume";
const NAMED_PARTITIONS = 5;

export function isBehind({ witness, stored }: Pick<Comparison, "witness" | "stored">): boolean {
  return (stored?.head.writes ?? 0) < witness.writes;
}

/** `all`: the most recent write last. */
export function findCause(all: readonly Comparison[], sink: string | undefined): Cause {
  const last = all.at(-1) as Comparison;
  if (all.every(({ stored }) => stored === undefined)) {
    return (last.witness.sink ?? sink) === sink ? "emptied" : "new_target";
  }
  return isBehind(last) || all.some((it) => it.stored && isBehind(it)) ? "restored" : "emptied";
}

/** The head to store; undefined if it stays as it is. */
export function decide(comparison: Comparison, cause: Cause): StoredHead | undefined {
  const { witness, stored, generation, canRewind, isRewound, earliestOffset, finishedOffset } =
    comparison;
  const old = inGeneration(stored?.head ?? firstHead(witness), generation, witness.start ?? "0");
  const change = (setback: Head["setback"], warning?: string): StoredHead => {
    return { head: { ...old, setback, writes: Math.max(old.writes, witness.writes) + 1 }, warning };
  };
  if (isBehind(comparison)) {
    if (cause === "new_target") return change(undefined);
    const canResume = cause === "restored" && canRewind && resumeOffsetOf(old) >= earliestOffset();
    return change(canResume ? "rewind" : "blocked", cause);
  }
  if (old.setback === "rewind" && isRewound) return change(undefined, stored?.warning);
  if (old.setback === "rewind") return canRewind ? undefined : change("blocked", "restored");
  if (old.setback === undefined) {
    const isCurrent = old === stored?.head && old.writes === witness.writes;
    if (!canRewind || !isCurrent || finishedOffset <= resumeOffsetOf(old)) return undefined;
    return { ...stored, head: { ...old, finished: `${finishedOffset}` } };
  }
  if (stored?.warning === undefined) return change(undefined);
  return stored.warning === RESUME && canRewind ? change("rewind", "restored") : undefined;
}

/** Undefined unless a partition waits for the operator. */
export function describeBlockage(
  all: readonly Comparison[],
  pipelineId: string,
): string | undefined {
  const blocked = all.filter(({ stored }) => stored?.head.setback === "blocked");
  if (blocked.length === 0) return undefined;
  const cause = blocked.some(({ stored }) => stored?.warning === "emptied")
    ? `table ${PROGRESS_TABLE} was emptied, or its database restored: rows can be missing`
    : "the database was restored: rows are missing";
  const remedy = blocked.some(({ canRewind }) => canRewind)
    ? `to write these rows again, except those of a replaced or rotated file, run ${
      statementOf(pipelineId, `'${RESUME}'`)
    }`
    : "the source cannot go back by itself";
  return `${cause}, of ${
    nameAll(blocked)
  }; ${remedy}; to continue with the waiting records, which ` +
    `can be written twice, run ${statementOf(pipelineId, "null")}`;
}

/** For partitions that have resumed. 0.4.0 has stored a whole message. */
export function describeWarning(
  all: readonly Comparison[],
  pipelineId: string,
): string | undefined {
  const warned = all.filter(({ stored }) => stored?.warning && stored.head.setback !== "blocked");
  if (!warned.some(({ stored }) => stored?.warning === "restored")) {
    return warned[0]?.stored?.warning;
  }
  return `the database was restored, which has set ${warned.length} of ${all.length} partitions back ` +
    "to where it was; replayed dead letters and rows whose input is gone can be missing; " +
    `${statementOf(pipelineId, "null")} ends this warning`;
}

function nameAll(all: readonly Comparison[]): string {
  const names = all.slice(0, NAMED_PARTITIONS).map(({ stored }) =>
    describeLoss(stored?.head as Head)
  );
  return names.join(", ") +
    (all.length > names.length ? ` and ${all.length - names.length} more` : "");
}

function statementOf(pipelineId: string, value: string): string {
  const id = pipelineId.replaceAll("'", "''");
  return `\`update ${PROGRESS_TABLE} set warning = ${value} where pipeline = '${id}' and warning is not null\``;
}
