/** Expressions that hash rows as the other dialects do. */
import type { CommonText } from "../../../steps/capabilities/mirror_ports.ts";
import { textOf } from "../columns/read_values.ts";
import type { MysqlType } from "../columns/types.ts";

export type HashedValue = {
  readonly sql: string;
  readonly type: MysqlType;
  readonly text: CommonText;
};

/** Returns an expression for the first hexadecimal `digits` of the values' hash, as a number. */
export function hashOf(values: readonly HashedValue[], digits: number): string {
  // A string above max_allowed_packet is null. Such a row gets a hash that no other has, so its values are read.
  const row = `coalesce(concat(${values.map(commonTextOf).join(", ',', ")}), concat(rand()))`;
  return `cast(conv(left(sha2(${row}, 256), ${digits}), 16, 10) as unsigned)`;
}

function commonTextOf({ sql, type, text }: HashedValue): string {
  const plain = textOf(sql, type);
  const orNull = (it: string): string => `ifnull(${it}, 'null')`;
  // The length keeps a comma within a string apart from one between values.
  const withLength = (it: string): string =>
    `if(${sql} is null, 'null', concat(char_length(${it}), ':', ${it}))`;
  switch (text) {
    case "integer":
    case "boolean":
    case "decimal":
      // The sum has no leading zeros of `zerofill`.
      return orNull(withoutZeros(`concat(${sql} + 0)`, type.scale));
    case "string":
      return withLength(plain);
    case "uuid":
      return withLength(`lower(replace(${plain}, '-', ''))`);
    case "bytes":
      return `if(${sql} is null, 'null', sha2(cast(${sql} as binary), 256))`;
    case "date":
    case "time":
    case "clock":
    case "instant":
      return orNull(withoutZeros(plain, type.size));
  }
}

function withoutZeros(text: string, fractionDigits = 0): string {
  return fractionDigits === 0 ? text : `trim(trailing '.' from trim(trailing '0' from ${text}))`;
}
