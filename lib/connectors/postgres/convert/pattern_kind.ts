/** The conversion of a time in a pattern. As for any time without a zone, the session of the sink supplies one. */
import { textOf } from "../../../model/values/mod.ts";
import { type Family, type Kind, KINDS } from "./kinds.ts";
import type { TimePattern } from "./time_pattern.ts";

/** MediaWiki stores these for what never expires. */
const INFINITE = /^-?infinity$/;

/** `family`: that of the source's column. */
export function patternKind({ template, unit, read }: TimePattern, family: Family): Kind {
  const from = family === "other" ? "string" : family;
  const isDate = unit === "day";
  const type = isDate ? "date" : "timestamp with time zone";
  const print = (sql: string, otherwise: string): string => {
    // `to_char` would hide a finer fraction and the era, and so a difference.
    const fits =
      `isfinite(${sql}) and ${sql} >= '0001-01-01' and ${sql} = date_trunc('${unit}', ${sql})`;
    return `(case when ${fits} then to_char(${sql}, '${template}') when ${sql} is not null then ${otherwise} end)`;
  };
  return {
    from,
    into: isDate ? /^(date|timestamp(tz)?)$/ : /^timestamp(tz)?$/,
    type,
    wants: "a time in the pattern that the column holds exactly",
    convert(json, digits) {
      const given = from === "bytes" ? KINDS.utf8.convert(json, digits) : json;
      const text = textOf(given ?? "") ?? "";
      const time = INFINITE.test(text) ? text : read(text);
      const [, fraction = ""] = time?.split(".") ?? [];
      return time === undefined || /[1-9]/.test(fraction.slice(digits)) ? undefined : `"${time}"`;
    },
    toTarget(sql) {
      const text = from === "bytes" ? KINDS.utf8.toTarget(sql) : `(${sql})::text`;
      return `(case when ${text} like '%infinity' then ${text}::timestamptz ` +
        `else to_timestamp(${text}, '${template}') end)::${type}`;
    },
    toSource(sql) {
      if (from === "number") return `${print(sql, "'-1'")}::numeric`;
      const text = print(sql, `${sql}::text`);
      return from === "bytes" ? KINDS.utf8.toSource(text) : text;
    },
    compares: from === "number" ? "number" : undefined,
  };
}
