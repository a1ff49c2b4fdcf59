/** The statement of a lookup, and its keys as parameters. */
import type { Field } from "../../../model/record/mod.ts";
import { parseInteger } from "../../../model/values/mod.ts";
import { ANSWER_BYTES } from "../../../transforms/lookup_systems/system.ts";
import { type TableKey, textOfKey } from "../../../transforms/lookup_systems/table_finder.ts";
import { SERVER_ZONE } from "../connection/server_zone.ts";
import { columnOf } from "../read/relation.ts";

/** `sqlType` has no length or precision, since a cast to those would cut or round a key. */
export type KeyColumn = Field & { readonly sqlType: string };

/** A key as the input of its columns' types, with its index in the batch. */
export type KeyInput = { readonly index: number; readonly texts: readonly string[] };

/** `at` counts the keys from 1. `json` is null for several rows, and for a large one. */
export type FoundRow = {
  readonly at: number;
  readonly count: number;
  readonly json: string | null;
};

const ISO_DATE = /^(\d{4,}-\d\d-\d\d[ -~]*|-?infinity)$/;
const UUID = /^\{?([\da-f]{4}-?){8}\}?$/i;
/** An SQL pattern for a time with an offset or a zone. */
const HAS_ZONE = "':[0-9.]+ *([+-][0-9]|z|utc)'";
/** The zone in which a sink stores times: that of the URL, or else UTC. */
const STORED_ZONE = `(case ${SERVER_ZONE} when '' then current_setting('TimeZone') else 'UTC' end)`;

/** A key's rows are counted on the server, so any number of them gives one row. */
export function selectRows(from: string, columns: readonly KeyColumn[]): string {
  const arrays = arraysOf(columns);
  const conditions = columns.map(({ name }, i) => `${columnOf(name)} = k.k${i}`);
  // Unlike the join, this condition reaches the index below a `group by` or `distinct on` of a query.
  const [only] = columns.length === 1 ? columns : [];
  if (only !== undefined) conditions.push(`${columnOf(only.name)} = any(${arrays})`);
  return `select at::int, count::float8,
      case when count = 1 and octet_length(json) <= ${ANSWER_BYTES} then json end as json
    from (
      select k.at, count(*), min(row_to_json(r.*)::text collate "C") as json
      from unnest(${arrays}) with ordinality k (${columns.map((_, i) => `k${i}`)}, at)
      join ${from} on ${conditions.join(" and ")} group by k.at) found`;
}

/** Returns a statement that only parses the keys. */
export function parseKeys(columns: readonly KeyColumn[]): string {
  return `select ${arraysOf(columns)}`;
}

/** Returns an array literal for each column. */
export function toParameters(columns: readonly KeyColumn[], keys: readonly KeyInput[]): string[] {
  return columns.map((_, i) =>
    `{${keys.map(({ texts }) => `"${texts[i]?.replaceAll(/["\\]/g, "\\$&")}"`).join()}}`
  );
}

/** Leaves out the keys that are certainly no values of their columns, which spares a search for them. */
export function toInputs(columns: readonly KeyColumn[], keys: readonly TableKey[]): KeyInput[] {
  return keys.flatMap((key, index) => {
    const texts = columns.map((column, i) => toInput(textOfKey(key[i] as string), column));
    return texts.every((it) => it !== undefined) ? { index, texts } : [];
  });
}

function toInput(text: string, { type }: KeyColumn): string | undefined {
  if (type.kind === "integer") return parseInteger(text.trim(), type.bits, true)?.toString();
  if (type.kind === "uuid") return UUID.test(text) ? text : undefined;
  // The server would guess the order of day and month, and knows words such as `today`.
  if (type.kind === "date" || type.kind === "timestamp") {
    return ISO_DATE.test(text) ? text : undefined;
  }
  return text.isWellFormed() && !text.includes("\0") ? text : undefined;
}

function arraysOf(columns: readonly KeyColumn[]): string {
  return columns.map(({ sqlType }, i) => arrayOf(`$${i + 1}`, sqlType)).join(", ");
}

/** A type without a zone ignores an offset in its input, whereas a sink converts the value. */
function arrayOf(parameter: string, sqlType: string): string {
  if (!sqlType.endsWith(" without time zone")) return `${parameter}::${sqlType}[]`;
  const converted = `(it::${sqlType.replace("without", "with")} at time zone ${STORED_ZONE})`;
  return `array(
    select case when it ~* ${HAS_ZONE} then ${converted}::${sqlType} else it::${sqlType} end
    from unnest(${parameter}::text[]) with ordinality listed (it, position) order by position)`;
}
