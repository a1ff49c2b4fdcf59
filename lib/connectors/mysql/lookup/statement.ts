/** The statement of a lookup. Its keys are literals, which take the collation of their column. */
import { Buffer } from "node:buffer";
import { ANSWER_BYTES } from "../../../transforms/lookup_systems/system.ts";
import { type TableKey, textOfKey } from "../../../transforms/lookup_systems/table_finder.ts";
import { WriteError } from "../../../steps/write_records.ts";
import { textOf } from "../columns/read_values.ts";
import type { NamedColumn } from "../columns/result_columns.ts";
import { toLiteral, toText } from "../columns/write_values.ts";
import { quoteText } from "../connection/quote.ts";
import { columnOf } from "../read/row_reader.ts";

/** A key as a literal for each column, with its index in the batch. */
export type KeyLiterals = { readonly index: number; readonly literals: readonly string[] };

export type Source = {
  readonly from: string;
  readonly columns: readonly NamedColumn[];
  readonly keyColumns: readonly NamedColumn[];
};

/** The text around a literal in its three places, without the name of its column. */
const LITERAL_OVERHEAD_BYTES = 64;

/**
 * A row of the result has the indexes of its keys, the size of its values, and their texts. Several keys can
 * match one row, as `a` and `A` do, and only the server knows which.
 */
export function selectRows(source: Source, keys: readonly KeyLiterals[]): string {
  const { columns, keyColumns } = source;
  const names = keyColumns.map(columnOf);
  const size = columns.map((it) => `coalesce(octet_length(${columnOf(it)}), 0)`).join(" + ");
  const texts = columns.map((it) =>
    `if(octet_length(${columnOf(it)}) > ${ANSWER_BYTES}, null, ${textOf(columnOf(it), it)})`
  );
  return selectFound(`${listIndexes(names, keys)}, convert(${size}, char), ${texts}`, source, keys);
}

/** Returns a statement that selects `list` from the rows with these keys. */
export function selectFound(
  list: string,
  { from, keyColumns }: Source,
  keys: readonly KeyLiterals[],
): string {
  return `select ${list} from ${from} where ${isOneOf(keyColumns.map(columnOf), keys)}`;
}

/** The server searches a list of `in` quickly, so a row is compared only with the keys of the groups that have its value. */
function listIndexes(names: readonly string[], keys: readonly KeyLiterals[]): string {
  const groupSize = Math.ceil(Math.sqrt(keys.length));
  const groups = Array.from(
    Map.groupBy(keys, (_, i) => Math.floor(i / groupSize)).values(),
    (group) => {
      const indexes = group.map(({ index, literals }) =>
        `if((${names}) = (${literals}), '${index}', null)`
      );
      return `if(${isOneOf(names, group)}, concat_ws(',', ${indexes}), null)`;
    },
  );
  return `concat_ws(',', ${groups})`;
}

function isOneOf(names: readonly string[], keys: readonly KeyLiterals[]): string {
  return `(${names}) in (${keys.map(({ literals }) => `(${literals})`)})`;
}

/** Leaves out the keys that are no values of their columns. MySQL would take `7abc` for 7, and `abc` for 0. */
export function toLiterals({ keyColumns }: Source, keys: readonly TableKey[]): KeyLiterals[] {
  return keys.flatMap((key, index) => {
    const literals = keyColumns.map((column, i) => literalOf(key[i] as string, column));
    return literals.every((it) => it !== undefined) ? { index, literals } : [];
  });
}

/** Returns the keys of each statement. A key that alone exceeds `maxBytes` is left out, since no row can have it. */
export function splitKeys(
  { keyColumns }: Source,
  keys: readonly KeyLiterals[],
  maxBytes: number,
): KeyLiterals[][] {
  const overhead = keyColumns.reduce(
    (sum, it) => sum + 2 * Buffer.byteLength(columnOf(it)) + LITERAL_OVERHEAD_BYTES,
    0,
  );
  const groups: KeyLiterals[][] = [];
  let freeBytes = 0;
  for (const key of keys) {
    const bytes = overhead + 3 * Buffer.byteLength(key.literals.join());
    if (bytes > maxBytes) continue;
    if (bytes > freeBytes) {
      groups.push([]);
      freeBytes = maxBytes;
    }
    groups.at(-1)?.push(key);
    freeBytes -= bytes;
  }
  return groups;
}

function literalOf(json: string, column: NamedColumn): string | undefined {
  const text = textOfKey(json);
  if (!text.isWellFormed()) return undefined;
  if (["string", "enum", "set"].includes(column.family)) return quoteText(text);
  try {
    return toLiteral(toText(json, column), column);
  } catch (error) {
    if (error instanceof WriteError) return undefined;
    throw error;
  }
}
