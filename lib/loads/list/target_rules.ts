/** Compares a target of a job that continues with what the last run has left. */
import type { FailureKind, ProblemCode } from "../../base/mod.ts";
import type { Advice, TargetLoad } from "../../steps/mod.ts";

export type TargetRules = {
  readonly dataDir: string;
  readonly advice: Pick<Advice, "options">;
  readonly isDatabase: boolean;
  readonly hasKey: boolean;
  /** Whether an empty target gets all rows of its source again. */
  readonly readsAgain: boolean;
  readonly isFromStart: boolean;
  /** Whether the target has rows of this job that were never measured. */
  readonly hasUnlistedRows: boolean;
};

/** A table or file before the first row of a run. A value is undefined if the sink cannot tell it, or was not asked. */
export type SeenTarget = {
  readonly name: string;
  readonly hasData: boolean | undefined;
  readonly size: number | undefined;
};

export type Verdict =
  | { readonly kind: "refusal"; readonly text: string; readonly failureKind?: FailureKind }
  | { readonly kind: "warning"; readonly code: ProblemCode; readonly text: string };

const REBUILD = "to rebuild it from the input that is still there, empty it and add --from-start";

/** Returns undefined if the copy can continue without a message. */
export function judgeTarget(
  seen: SeenTarget,
  known: TargetLoad | undefined,
  rules: TargetRules,
): Verdict | undefined {
  const verdict = known === undefined ? judgeNew(seen, rules) : judgeKnown(seen, known, rules);
  const subject = rules.isDatabase ? `table ${seen.name}` : seen.name;
  return verdict && { ...verdict, text: `${subject} ${verdict.text}` };
}

/**
 * Refuses `--from-start` for a target that has lost rows, if they can be those of files that are gone. `before`: its
 * forgotten entry, unless that was lost with its database.
 */
export function judgeRestart(
  seen: SeenTarget,
  before: TargetLoad | undefined,
  goneFiles: string,
  { isDatabase, advice: { options } }: TargetRules,
): Verdict | undefined {
  if (seen.hasData !== false && differenceOf(seen.size, before?.size) >= 0) return undefined;
  return refuse(
    `${
      isDatabase ? "table " : ""
    }${seen.name} would lack the rows of loaded files that are gone: ${goneFiles}; ` +
      `put them there again, or to do without them, run once with --from-start and ${options.append}`,
  );
}

function judgeNew(
  { hasData }: SeenTarget,
  { dataDir, advice: { options }, isDatabase, hasKey, isFromStart, hasUnlistedRows }: TargetRules,
): Verdict | undefined {
  if (!hasData || hasKey || hasUnlistedRows) return undefined;
  if (isFromStart) {
    return refuse("has data, to which --from-start would add all rows again; empty it first");
  }
  const update = isDatabase ? ` ${options.key} to update it,` : "";
  const remedy = `add ${options.append} to keep it,${update} or empty it`;
  return refuse(`has data that is not from the runs in ${dataDir}; ${remedy}`);
}

function judgeKnown(seen: SeenTarget, known: TargetLoad, rules: TargetRules): Verdict | undefined {
  if (known.isFilled && seen.hasData === false) {
    if (rules.readsAgain) return undefined;
    const problem = "is missing or empty, although earlier runs have written to it";
    const text = `${problem}; add ${startOrAppend(rules)}`;
    return { kind: "refusal", text, failureKind: "target_emptied" };
  }
  return rules.isDatabase ? judgeTable(seen, known, rules) : judgeFile(seen, known, rules);
}

function judgeTable(
  seen: SeenTarget,
  known: TargetLoad,
  rules: TargetRules,
): Verdict | undefined {
  const { hasKey } = rules;
  if (known.isRunning && !hasKey && differenceOf(seen.size, known.size) > 0) {
    return judgeFile(seen, known, rules);
  }
  if (differenceOf(seen.size, known.size) >= 0) return undefined;
  // Deleting rows is often intended, as for retention.
  return warn("target_differs", describeShrunk(known.size, seen.size, rules));
}

export function describeShrunk(
  before: number | undefined,
  now: number | undefined,
  { hasKey, advice }: Pick<TargetRules, "hasKey" | "advice">,
): string {
  return `has shrunk from ${before} to ${now} rows since the last run, and deleted rows are ` +
    `not copied again; ${hasKey ? "to get them back, add --from-start" : REBUILD}; ` +
    `if rows are deleted on purpose, add ${advice.options.append}`;
}

function judgeFile(
  seen: SeenTarget,
  known: TargetLoad,
  rules: TargetRules,
): Verdict | undefined {
  const growth = differenceOf(seen.size, known.size);
  if (growth < 0) {
    const problem =
      "is smaller than after the last run, with the files that were added to it, so rows can be missing";
    return refuse(`${problem}; empty it and add ${startOrAppend(rules)}`);
  }
  if (growth === 0 || (rules.hasUnlistedRows && !known.isRunning)) return undefined;
  const problem = known.isRunning
    ? "has rows of a run that was killed, and can get some of them twice"
    : `has grown since the last run, and gets rows twice if ${rules.dataDir} is an older copy`;
  return warn("records_sent_again", `${problem}; ${REBUILD}`);
}

function startOrAppend({ advice: { options } }: TargetRules): string {
  return `--from-start to copy everything again, or ${options.append} to write only what is new`;
}

function differenceOf(now: number | undefined, before: number | undefined): number {
  return now === undefined || before === undefined ? 0 : now - before;
}

function refuse(text: string): Verdict {
  return { kind: "refusal", text };
}

function warn(code: ProblemCode, text: string): Verdict {
  return { kind: "warning", code, text };
}
