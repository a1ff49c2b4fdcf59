/** Finds what has changed since `--prepare`, so that the last step need not read the other rows. */
import { hash } from "node:crypto";
import { type Baseline, StatementError } from "../../steps/capabilities/cutover/ports.ts";
import { fromRecordKey } from "../mirror/keys.ts";
import { CutoverRefused } from "./apply.ts";
import type { ChangedKeys, Comparison, Move } from "./move.ts";
import type { Plan, PlanStep, TargetState } from "./plan/draft.ts";
import { quoteName, quoteText } from "./plan/sql.ts";

/** A lookup costs about as much as the checksums of so many rows. */
const ROWS_PER_KEY = 20;
const MIN_KEYS = 10_000;
const MAX_KEYS = 500_000;

/** Returns the pipeline's history. From then on, the target has each change, or the journal has its key. */
export async function startJournal(move: Move): Promise<string> {
  const history = await move.pipeline.history();
  move.report("starting to note the rows that change");
  await move.destination.journal.start().catch((error: unknown) => {
    if (!(error instanceof StatementError)) throw error;
    throw new CutoverRefused([
      `cannot note the changes in the target: ${error.message}; grant the role \`create\` on its schema, or leave out --incremental`,
    ]);
  });
  await move.catchUp(move.tables.slice(-1).map(({ sqlName }) => sqlName));
  return history;
}

/** A row that is unsettled has changed meanwhile, so the journal has its key. */
export async function saveBaselines(
  move: Move,
  { copies }: Plan,
  history: string,
  comparisons: readonly Comparison[],
): Promise<void> {
  const byTable = Map.groupBy(comparisons, ({ table }) => table);
  const baselines = new Map<string, Baseline>();
  for (const copy of copies.filter((it) => !it.changesUnseen)) {
    const own = byTable.get(copy.id);
    if (!own?.every((it) => it.problem === "" && it.differing === 0)) continue;
    baselines.set(copy.id, { digest: digestOf(history, copy), rows: own[0]?.rows ?? 0 });
  }
  await move.destination.journal.saveBaselines(baselines);
}

/** Call when the mirror has caught up. The result is empty if all rows have to be compared. */
export async function readChangedKeys(move: Move, plan: Plan): Promise<ChangedKeys> {
  const { destination: { journal }, pipeline } = move;
  const changed = new Map<string, string[]>();
  if (!move.isIncremental) return changed;
  if (plan.hasFiringTrigger) {
    move.note(
      "all rows are compared, since a trigger of the target fires for the mirror, and can write to any table",
    );
    return changed;
  }
  const baselines = await journal.readBaselines();
  const history = await pipeline.history();
  const copies = new Map(plan.copies.map((it) => [it.id, it]));
  let reason = baselines.size === 0
    ? "`--prepare --incremental` has not ended, or every table can change without the log"
    : "the pipeline or the tables were changed after --prepare, or a record became a dead letter";
  for (const table of pipeline.isEnabled ? move.tables : []) {
    const baseline = baselines.get(table.sqlName);
    const copy = copies.get(table.sqlName);
    if (copy === undefined || copy.changesUnseen || baseline?.digest !== digestOf(history, copy)) {
      continue;
    }
    reason = "the tables have changed too much for a comparison by keys";
    const limit = Math.min(MAX_KEYS, Math.max(MIN_KEYS, Math.ceil(baseline.rows / ROWS_PER_KEY)));
    const noted = await journal.readKeys(table, limit);
    const keys = noted?.flatMap((it) => fromRecordKey(table.shape.key, it) ?? []) ?? [];
    if (keys.length === noted?.length) changed.set(table.sqlName, keys);
  }
  if (changed.size === 0) move.note(`all rows are compared, since ${reason}`);
  return changed;
}

function digestOf(history: string | undefined, { sqlName, definition }: TargetState): string {
  return hash("sha256", JSON.stringify([history, sqlName, definition]), "base64");
}

/** Whether a key that `--prepare` has checked is known to hold for the changed rows too. */
export async function holdsForChanges(
  move: Move,
  plan: Plan,
  changed: ChangedKeys,
  step: PlanStep,
): Promise<boolean> {
  const { tables, reference, violations, needsRepair } = step;
  // Nothing is known of a parent that is not mirrored.
  const isKnown = tables.every((id) => changed.has(id)) &&
    (reference === undefined || tables.length === 2);
  if (!isKnown || needsRepair || violations === undefined) return false;
  const [child, parent] = tables.map((id) =>
    changed.get(id)?.length === 0 ? undefined : changedRowsOf(move, plan, id)
  );
  if (reference === undefined) return child === undefined;
  const inChild = (columns: readonly string[]): string =>
    columns.map((it) => `c.${quoteName(it)}`).join();
  const conditions = child === undefined ? [] : [`(${inChild(child.columns)}) in (${child.keys})`];
  if (parent !== undefined) {
    // The journal lacks the old values of other columns than the key.
    if (parent.columns.join() !== reference.parentColumns.join()) return false;
    conditions.push(`(${inChild(reference.columns)}) in (${parent.goneKeys})`);
  }
  try {
    for (const condition of conditions) {
      if ((await move.destination.run(`${violations} and ${condition}`, move.signal)).length > 0) {
        return false;
      }
    }
    return true;
  } catch (error) {
    // The source can have had a key that its column in the target cannot hold.
    if (error instanceof StatementError) return false;
    throw error;
  }
}

/** The columns of a copy's key, and queries for the keys of its changed rows, and of those that are gone. */
type ChangedRows = {
  readonly columns: readonly string[];
  readonly keys: string;
  readonly goneKeys: string;
};

function changedRowsOf(move: Move, { copies }: Plan, id: string): ChangedRows {
  const table = move.tables.find((it) => it.sqlName === id) as Move["tables"][number];
  const { names, conversions } = move.mappings.find((it) =>
    it.source === id
  ) as Move["mappings"][number];
  const { sqlName, types } = copies.find((it) => it.id === id) as TargetState;
  const columns = table.shape.key.map((name) => names.get(name) ?? name);
  const values = table.shape.key.map((name, i) => {
    const text = `(noted.key->>${quoteText(name)})`;
    return `${conversions.get(name)?.toTarget(text) ?? text}::${types.get(columns[i] as string)}`;
  });
  const keys = `select ${values} from (${move.destination.journal.selectKeys(table)}) noted`;
  const row = `select from ${sqlName} kept where (${
    columns.map((it) => `kept.${quoteName(it)}`)
  }) = (${values})`;
  return { columns, keys, goneKeys: `${keys} where not exists (${row})` };
}
