/** Says why a column of Parquet cannot have a value, and which conversion would allow it. */
import type { Message } from "../../base/mod.ts";
import { isJson, stringOf } from "../../model/record/mod.ts";
import { fitOf, isCode, type ScalarType } from "../../model/values/mod.ts";
import { shortValue } from "../../steps/short_value.ts";

/** MySQL allows 0 as the year, month or day. */
const ZERO_DATE = /^"(?:0000-\d\d-\d\d|\d{4}-00-\d\d|\d{4}-\d\d-00)/;
const AS_STRING = "give the field the type string in types";

/** `columnName`: the column's type as it is shown. `type`: undefined if its values decide it, or it is nested. */
export function describeMisfit(
  path: string,
  json: string,
  columnName: string,
  type: ScalarType | undefined,
): Message {
  const start = `${path} is ${shortValue(json)}`;
  const options = [["types", `{${JSON.stringify(path)}: string}`]] as const;
  if (json[0] === '"' && isJson(json) && !stringOf(json).isWellFormed()) {
    const text = `${start}, which has half a surrogate pair, and Parquet stores only valid ` +
      "UTF-8; correct the value, or give the field the type json in types";
    return { text, options };
  }
  if ((type?.kind === "date" || type?.kind === "timestamp") && ZERO_DATE.test(json)) {
    const text = `${start}, and Parquet has no such date; to read zero dates as null, give the ` +
      `source \`zeroDates: null\`, or ${AS_STRING}`;
    return { text, options: [["zeroDates", "null"]] };
  }
  const text = `${start}, but its column has the type ${columnName}; ${remedyFor(json, type)}`;
  return { text, options };
}

function remedyFor(json: string, type: ScalarType | undefined): string {
  const isNumber = type?.kind === "integer" || type?.kind === "decimal" || type?.kind === "float";
  if (isNumber && isCode(json)) {
    return `to keep its leading 0 or +, ${AS_STRING}; if it is a number, convert it with parse`;
  }
  if (isNumber && fitOf(type)?.(json) === "rounded") {
    return "use round() in a set step, or give the field a decimal with more digits in types";
  }
  return "convert the value, or give the field another type in types, such as string";
}
