/** Expressions that hash rows as the other dialects do. */
import type { CommonText } from "../../../steps/capabilities/mirror_ports.ts";

export type HashedValue = { readonly sql: string; readonly text: CommonText };

/** Returns an expression for the first hexadecimal `digits` of the values' hash, as a number. */
export function hashOf(values: readonly HashedValue[], digits: number): string {
  const row = values.map((it) => `coalesce(${textOf(it)} collate "C", 'null')`).join(" || ',' || ");
  const hex = `encode(sha256(convert_to(${row}, 'UTF8')), 'hex')`;
  return `('x' || left(${hex}, ${digits}))::bit(${4 * digits})::bigint`;
}

function textOf({ sql, text }: HashedValue): string {
  const plain = `(${sql})::text`;
  switch (text) {
    case "integer":
    case "date":
    case "time":
      return plain;
    case "boolean":
      return `(${sql})::int::text`;
    case "decimal":
      return `case scale((${sql})::numeric) when 0 then ${plain} else rtrim(rtrim(${plain}, '0'), '.') end`;
    case "string":
      return withLength(plain);
    case "uuid":
      return withLength(`lower(replace(${plain} collate "C", '-', ''))`);
    case "bytes":
      return `encode(sha256(${sql}), 'hex')`;
    case "clock":
      return `(${sql})::timestamp::text`;
    case "instant":
      return `(${sql} at time zone 'UTC')::text`;
  }
}

/** The length keeps a comma within a string apart from one between values. */
function withLength(text: string): string {
  return `(length(${text})::text || ':' || ${text})`;
}
