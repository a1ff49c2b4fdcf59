/** The result of `cutover`, as data and as a script. */
import { ConveyorError } from "../../base/mod.ts";
import type { CutoverEvent__Output } from "../../../proto/gen/conveyor_etl/router/CutoverEvent.ts";
import { toVerification, type Verification } from "./verification.ts";

type Step = { readonly phase: string; readonly subject: string; readonly statements: string[] };

export type Cutover = {
  readonly ok: boolean;
  readonly problems: string[];
  readonly steps: Step[];
  readonly left_out: string[];
  readonly differences: string[];
  readonly tables: Verification["tables"];
  readonly advice: string;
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

export function formatPlan({ steps, problems, left_out, differences }: Cutover): string {
  const phases = Object.entries(PHASES).flatMap(([phase, title]) => {
    const statements = steps.filter((it) => it.phase === phase).flatMap((it) => it.statements);
    return statements.length === 0
      ? []
      : [`-- ${title}`, ...statements.map((it) => `${it};`)].join("\n");
  });
  const notes = Object.entries({
    "Problems": problems,
    "Left out": left_out,
    "Differences": differences,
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
