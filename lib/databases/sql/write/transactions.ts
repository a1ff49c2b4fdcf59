/** Writes changes so that every commit ends with a transaction of their source. */
import { PermanentError, type StepResult, StepUnavailableError } from "../../../steps/step.ts";
import { WriteError, type Writer, writeRecords } from "../../../steps/write_records.ts";
import { definitionOf } from "../migration.ts";
import type { Row } from "../rows.ts";

type Results = (StepResult | undefined)[];

export type TransactionWriter = Writer & {
  /** For a transaction that was refused: writes what it can of the items in one commit, and sets their results. */
  writeAround(items: readonly number[]): Promise<void>;
};

/** As `writeRecords`, whose items are whole transactions here. `transactions`: by the position in the call. */
export async function writeTransactions(
  results: Results,
  transactions: readonly (string | undefined)[],
  writer: TransactionWriter,
): Promise<readonly StepResult[]> {
  if (transactions.every((it) => it === undefined)) return await writeRecords(results, writer);
  const groups = groupByTransaction(results, transactions);
  const ofGroups: Results = groups.map(() => undefined);
  const spread = (): Results => {
    groups.forEach((items, i) => items.forEach((item) => results[item] ??= ofGroups[i]));
    return results;
  };
  const share = Math.min(1, (writer.maxItems ?? Infinity) / results.length);
  try {
    await writeRecords(ofGroups, {
      ...writer,
      maxItems: Math.max(1, Math.floor(share * groups.length)),
      async write(some) {
        const items = some.flatMap((i) => groups[i] as number[]);
        try {
          await writer.write(items);
        } catch (error) {
          if (!(error instanceof WriteError) || some.length > 1 || items.length === 1) throw error;
          await writer.writeAround(items);
        }
      },
    });
    return spread() as readonly StepResult[];
  } catch (error) {
    throw withResults(error, spread());
  }
}

/** Replaces the results that an error of `writeRecords` has. */
export function withResults(error: unknown, results: Results): unknown {
  if (!(error instanceof StepUnavailableError)) return error;
  const Kind = error instanceof PermanentError ? PermanentError : StepUnavailableError;
  return Object.assign(new Kind(error.message, results, error.address), { cause: error });
}

/** The items without a result. One without a transaction is alone. */
function groupByTransaction(
  results: Results,
  transactions: readonly (string | undefined)[],
): number[][] {
  const groups: number[][] = [];
  let last: string | undefined;
  for (let item = 0; item < results.length; item++) {
    if (results[item] !== undefined) continue;
    const transaction = transactions[item];
    if (transaction !== undefined && transaction === last) groups.at(-1)?.push(item);
    else groups.push([item]);
    last = transaction;
  }
  return groups;
}

/** The first row of the transaction of the row `at`, if that is behind `start`; otherwise `at`. */
function startOfTransaction(rows: readonly Row[], at: number, start: number): number {
  const { transaction } = (rows[at] as Row).record;
  let first = at;
  while (transaction && first > start && rows[first - 1]?.record.transaction === transaction) {
    first--;
  }
  return first > start ? first : at;
}

/**
 * Splits rows where a table of the source gets another definition or target, or a target another table. MySQL
 * commits there, so it prefers the start of a transaction.
 */
export function splitByDefinition(rows: readonly Row[]): readonly (readonly Row[])[] {
  const parts: (readonly Row[])[] = [];
  const definitions = new Map<string, string | undefined>();
  const targets = new Map<string, string>();
  let start = 0;
  let last: Row | undefined;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i] as Row;
    const { shape, table } = row;
    if (shape?.table === undefined || (shape === last?.shape && table === last.table)) continue;
    last = row;
    const definition = definitionOf(shape);
    if (
      (definitions.get(table) ?? definition) !== definition ||
      (targets.get(shape.table.id) ?? shape.table.name) !== shape.table.name
    ) {
      parts.push(rows.slice(start, start = startOfTransaction(rows, i, start)));
      definitions.clear();
      targets.clear();
      last = undefined;
      i = start - 1;
      continue;
    }
    definitions.set(table, definition);
    targets.set(shape.table.id, shape.table.name);
  }
  return start === 0 ? [rows] : [...parts, rows.slice(start)];
}
