/** Why a cut-over stops, with the remedy. */
import type { Comparison, Move } from "./move.ts";
import { type Plan, rereadOf } from "./plan/draft.ts";

const NAMED_ADDITIONS = 3;

const SHOWN_KEYS = 3;

export function describeUnaccepted({ isStrict }: Move, { missing }: Plan): string[] {
  const open = missing.filter((it) => !it.isAccepted);
  if (!isStrict || open.length === 0) return [];
  const more = open.length === 1 ? "" : ` and ${open.length - 1} more`;
  return [
    `the target lacks ${
      open[0]?.name
    }${more}; create what the application needs, and pass --accept for the rest`,
  ];
}

export function describeDeadLetters(
  { pipelineId }: Move,
  { copies }: Plan,
  letters: string,
): string {
  return [
    letters,
    `correct the cause that \`dead list ${pipelineId}\` shows, then run \`dead replay ${pipelineId}\``,
    copies.some((it) => it.missesCascades) &&
    `if a row that a cascade has deleted is in the way, run \`verify ${pipelineId} --repair\` before the replay`,
    copies.some((it) => it.isOwn) &&
    `${replaceRows(rereadOf(pipelineId, "TABLE"))} before the replay`,
  ].filter(Boolean).join("; ");
}

/** Returns undefined if the table is equal. */
export function describeUnequal(
  { pipelineId, pipeline }: Move,
  plan: Plan,
  comparison: Comparison,
): string | undefined {
  const { table, problem, differing, unsettled } = comparison;
  if (problem === "" && differing + unsettled === 0) return undefined;
  if (!pipeline.isEnabled) {
    return `table ${table} is not equal, and the pipeline is disabled; if the application already uses the target, ` +
      `the cut-over is done; otherwise run \`enable pipeline ${pipelineId}\``;
  }
  if (problem !== "") return `table ${table} cannot be compared: ${problem}`;
  if (differing === 0) {
    return `the source is still written to: table ${table} has changed; stop the application`;
  }
  const isOwn = plan.copies.some((it) => it.id === table && it.isOwn);
  const seeded = isOwn ? `; ${replaceRows(rereadOf(pipelineId, table))}` : "";
  const changed = isOwn && comparison.differingColumns.length > 0
    ? "; if they differ again, the column cannot hold the value, such as more digits or a local time " +
      "that its zone skips: widen it, or correct the source"
    : "";
  return describeComputed(plan, comparison) ??
    `${describeRows(comparison)}; run \`verify ${pipelineId} --repair\`${changed}${seeded}`;
}

/** Returns undefined unless generated columns are the cause. Other columns that differ would change their values too. */
function describeComputed({ computed }: Plan, comparison: Comparison): string | undefined {
  const { table, differing, differingColumns } = comparison;
  const own = computed.filter((it) => it.table === table && differingColumns.includes(it.column));
  if (differing === 0 || own.length === 0 || own.length < differingColumns.length) return undefined;
  return [describeRows(comparison), ...own.map(({ remedy }) => remedy)].join("; ");
}

function describeRows({ table, differing, differences, differingColumns }: Comparison): string {
  const keys = differences.slice(0, SHOWN_KEYS).map(({ key }) => key).join(", ");
  const rows = keys === ""
    ? ""
    : ` in ${differing === 1 ? "the row" : `${differing} rows, such as`} ${keys}`;
  const columns = differingColumns.length === 0
    ? ""
    : `, in column${differingColumns.length === 1 ? "" : "s"} ${differingColumns.join(", ")}`;
  return `table ${table} differs${rows}${columns}`;
}

/** Rows that a migration has seeded can block those of the source by a unique key, which no repair resolves. */
function replaceRows(reread: string): string {
  return `if the table had rows before the mirror, give the source \`targetRows: replace\` and run ${reread}`;
}

/** Returns at most one warning. */
export function describeAdditions({ additions }: Plan): string[] {
  if (additions.length === 0) return [];
  const more = additions.length - NAMED_ADDITIONS;
  const names = additions.slice(0, NAMED_ADDITIONS).join(", ") +
    (more > 0 ? ` and ${more} more` : "");
  return [
    `the cut-over adds ${names} to your schema; if the application has created it, pass --keep-schema`,
  ];
}
