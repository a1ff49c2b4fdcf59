/** The result of `cutover`, as data and as a script. */
import { ConveyorError } from "../../base/mod.ts";
import type { CutoverEvent__Output } from "../../../proto/gen/conveyor_etl/router/CutoverEvent.ts";
import { toVerification, type Verification } from "./verification.ts";

type Step = { readonly phase: string; readonly subject: string; readonly statements: string[] };

type Missing = {
  readonly name: string;
  readonly reason: string;
  readonly accepted: boolean;
  readonly topic: string;
};

export type Cutover = {
  readonly ok: boolean;
  readonly problems: string[];
  readonly steps: Step[];
  readonly left_out: string[];
  readonly differences: string[];
  readonly tables: Verification["tables"];
  readonly advice: string;
  readonly missing: Missing[];
  readonly difference_topics: string[];
  readonly schema_origin: string;
  readonly notes: string[];
  readonly compared: string;
  readonly whole_tables: string[];
  readonly keeps_schema: boolean;
};

const PHASES: Readonly<Record<string, string>> = {
  prepare: "While changes flow (--prepare)",
  final: "After the last change",
  counter: "Counters; the last step reads them again",
};

/** `read` calls one of the methods. */
export async function readCutover(
  read: (onEvent: (event: CutoverEvent__Output) => void) => Promise<void>,
  onProgress: (progress: string) => void = () => {},
): Promise<Cutover> {
  let cutover: Cutover | undefined;
  await read(({ progress, result }) => {
    if (!result) return onProgress(progress);
    const ok = result.problems.length === 0;
    cutover = {
      ok,
      ...result,
      tables: toVerification({ equal: ok, tables: result.tables }).tables,
    };
  }).catch((error: unknown) => {
    // A result with problems is followed by an error status.
    if (cutover?.ok !== false) throw error;
  });
  if (cutover !== undefined) return cutover;
  throw new ConveyorError(
    "unavailable",
    "the node has ended the call without a result; run it again",
  );
}

export function formatMissing(missing: Missing): string {
  return `${asLeftOut(missing)}${missing.accepted ? " (accepted)" : ""}`;
}

function asLeftOut({ name, reason }: Missing): string {
  return reason === "" ? name : `${name}: ${reason}`;
}

/** What is left out, but not missing. */
export function harmlessOf({ left_out, missing }: Cutover): string[] {
  const listed = new Set(missing.map(asLeftOut));
  return left_out.filter((it) => !listed.has(it));
}

export function formatPlan(cutover: Cutover): string {
  const { steps, problems, missing, differences } = cutover;
  const phases = Object.entries(PHASES).flatMap(([phase, title]) => {
    const statements = steps.filter((it) => it.phase === phase).flatMap((it) => it.statements);
    return statements.length === 0
      ? []
      : [`-- ${title}`, ...statements.map((it) => `${it};`)].join("\n");
  });
  const notes = Object.entries({
    "Problems": problems,
    "Missing": missing.map(formatMissing),
    "Differences": differences,
    "Left out": harmlessOf(cutover),
    "Notes": cutover.notes,
  })
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) =>
      [`-- ${title}`, ...lines.map((it) => `--   ${onOneLine(it)}`)].join("\n")
    );
  return [...phases.length > 0 ? phases : ["-- No statement is left to run"], ...notes].join(
    "\n\n",
  );
}

/** A name can have a line break, which would end a comment. */
export function onOneLine(text: string): string {
  return text.replaceAll(
    /[\p{Cc}\u2028\u2029]/gu,
    (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
