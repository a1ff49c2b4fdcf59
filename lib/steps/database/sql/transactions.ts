/** Writes changes so that every commit ends with a transaction of their source. */
import { PermanentError, type StepResult, StepUnavailableError } from "../../step.ts";
import { WriteError, type Writer, writeRecords } from "../../write_records.ts";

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
  return new Kind(error.message, results, error.address);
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
