/** Refuses the values that a database would accept, but misread or store in part. */
import { type Field, isJson } from "../../../model/record/mod.ts";
import { isBareCount, isCode, textOf } from "../../../model/values/mod.ts";
import type { Advice } from "../../../steps/advice.ts";
import { literalKindOf } from "../../../steps/literals.ts";
import { shortValue } from "../../../steps/short_value.ts";
import { PermanentError } from "../../../steps/step.ts";
import { holdsNumbers } from "../allowed_changes.ts";
import type { ColumnValues } from "../dialect.ts";
import { invalidValue } from "../rows.ts";

/** Takes JSON, and throws WriteError or PermanentError. */
export type Check = (json: string) => void;

export type CheckedColumn = {
  /** The name of the field. */
  readonly name: string;
  readonly field: Field | undefined;
  /** The values are those of a database. */
  readonly isStored: boolean;
  readonly values: ColumnValues;
  /** The names of its conversions. */
  readonly declared: ReadonlySet<string>;
  readonly advice: Advice;
  /** Returns the advice to declare a conversion. */
  readonly declare: (conversion: string) => string;
};

/** A date whose year comes last, also as the first date of a range or an array. */
const YEAR_LAST = /^(?:"[\s{[(\\",]*|\[")(\d\d?)([./-])\s?(\d\d?)\2\s?\d{2,4}\b/;
const BASE64 = /^"[A-Za-z\d+/]+={0,2}"$/;
const CLOCK_WITHOUT_ZONE = /(?<![\d:+-])\d\d?:\d\d(?::\d\d(?:\.\d+)?)?(?![\d:.]| ?[a-z+-])/i;

export function checkCode(column: CheckedColumn): Check | undefined {
  const { name, values, advice, declare } = column;
  if (!holdsNumbers(values) || !isText(column)) return undefined;
  return (json) => {
    if (!isCode(json)) return;
    const isWhole = /^"\s*\+?\d{1,18}"$/.test(json);
    const remedy = (isWhole ? advice.readAs(name, "number") : undefined) ?? declare("number");
    const problem = "would lose its first character as a number; make the column `text`";
    throw invalidValue(name, json, `${problem}, or ${remedy}`);
  };
}

export function checkDate(column: CheckedColumn): Check | undefined {
  const { name, values: { dateOrder }, declared, advice } = column;
  if (dateOrder === undefined || !isText(column)) return undefined;
  return (json) => {
    const isIso = json[5] === "-" && json[8] === "-" && json[3] !== "-";
    const [, first, mark, second] = (isIso ? null : YEAR_LAST.exec(json)) ?? [];
    const isAmbiguous = Number(first) <= 12 && Number(second) <= 12 &&
      Number(first) !== Number(second) && !declared.has("none");
    if (mark === "." ? dateOrder === "month first" : isAmbiguous) {
      throw invalidValue(name, json, `would be read ${dateOrder}; ${advice.readDates}`);
    }
  };
}

export function checkJsonText(column: CheckedColumn): Check | undefined {
  const { name, values, declared, advice, declare } = column;
  const isAllowed = ["json_string", "json_or_string", "none"].some((it) => declared.has(it));
  if (values.type?.kind !== "json" || !isText(column) || isAllowed) return undefined;
  return (json) => {
    if (!/^"\s*[[{]/.test(json)) return;
    const keep = `to keep it as a string, ${declare("json_string")}`;
    if (isJson(textOf(json) ?? "")) {
      const parse = advice.readAs(name, "json") ?? declare("json_or_string");
      throw invalidValue(name, json, `is JSON in text; to store its content, ${parse}; ${keep}`);
    }
    if (!/^"\s*\[?\{\s*\\"/.test(json)) return;
    throw invalidValue(name, json, `starts as JSON does, but is not valid; ${keep}`);
  };
}

export function checkBase64(column: CheckedColumn): Check | undefined {
  const { name, values, isStored, declared, advice, declare } = column;
  const isAllowed = isStored || declared.has("bytes") || declared.has("none");
  if (values.type?.kind !== "bytes" || !isText(column) || isAllowed) return undefined;
  return (json) => {
    if (json.length % 4 !== 2 || !BASE64.test(json)) return;
    const remedy = `to decode it, ${advice.readAs(name, "base64") ?? "use --query"}; ` +
      `to store its text, ${declare("bytes")}`;
    throw invalidValue(name, json, `can be base64 or text; ${remedy}`);
  };
}

export function checkUnit(column: CheckedColumn): Check | undefined {
  const { name, values, declared, declare } = column;
  if (!values.readsSeconds || declared.has("none")) return undefined;
  return (json) => {
    if (!isBareCount(json[0] === '"' ? json : `"${json}"`)) return;
    const remedy = `${declare("seconds")}, or milliseconds or microseconds`;
    throw invalidValue(name, json, `has no unit; ${remedy}`);
  };
}

/** This check also gets null, which is the JSON of a value that only its `literal` has. */
export function checkLiteral(column: CheckedColumn): Check | undefined {
  const { name, field, values, declared, declare } = column;
  const kind = field && literalKindOf(field);
  const isKept = kind === "null" ? values.type?.kind === "json" : values.hasBounds;
  if (kind === undefined || isKept || declared.has("round")) return undefined;
  const problem = kind === "null"
    ? "is JSON null, which its column cannot tell from no value"
    : "has bounds, which its column cannot hold";
  return (json) => {
    const remedy = `read it as text with a query, or ${declare("round")}`;
    throw invalidValue(name, kind === "null" ? json : `${field?.literal}`, `${problem}; ${remedy}`);
  };
}

/** Blocks a sink that would have to choose between UTC and the zone of its server. `remedy` names the option. */
export function checkZone({ name, values }: CheckedColumn, remedy: string): Check | undefined {
  if (values.serverZone === undefined) return undefined;
  return (json) => {
    if (!lacksZone(json)) return;
    throw new PermanentError(
      `field "${name}": ${shortValue(json)} has no time zone, so it can be in UTC or in ` +
        `${values.serverZone}, the zone of the server; ${remedy}`,
    );
  };
}

export function checkSkippedTime({ name, values, advice }: CheckedColumn): Check | undefined {
  const { isSkipped } = values;
  if (isSkipped === undefined) return undefined;
  return (json) => {
    if (!isSkipped(json)) return;
    const remedy = `if the times are in UTC, ${advice.setInSink("serverSettings", "false")}`;
    throw invalidValue(name, json, `does not exist in the time zone of the session; ${remedy}`);
  };
}

export function lacksZone(json: string): boolean {
  return json.includes(":") ? CLOCK_WITHOUT_ZONE.test(json) : /\d/.test(json);
}

function isText({ field }: CheckedColumn): boolean {
  return (field?.type.kind ?? "string") === "string";
}
