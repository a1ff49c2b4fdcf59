import { isJson, Row } from "../model/record/mod.ts";
import { type Misfit, notA } from "./misfit.ts";

const BOOLEANS: ReadonlyMap<string, string> = new Map([
  ...["true", "t", "yes", "y", "on", "1"].map((text) => [text, "true"] as const),
  ...["false", "f", "no", "n", "off", "0"].map((text) => [text, "false"] as const),
]);

const JSON_NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/;
const NUMBER = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?([eE][+-]?\d+)?$/;
/** Groups of three digits, or of two before the last, as in India. */
const GROUPED = /^[+-]?[1-9]\d{0,2}(?:([.,'’\s])\d{3}(?:\1\d{3})*|(?:,\d\d)+,\d{3})$/;

const MINUS = /[−–]/g;
/** Not the sign for cents, nor letters such as those of `5 k€`, which change the amount. */
const CURRENCY = /^(?:(?:US|AU?|CA?|NZ|HK|MX|NT|R|S)\$|(?![¢￠])\p{Sc}|kr\.?|Fr\.|zł|Kč|Ft)$/u;
/** What stands before the digits, they and their marks, and what stands after them. */
const AMOUNT = /^((?:Fr\.|kr\.|[^\d.,])*)([\d.,](?:.*[\d])?[.,]?)(\D*)$/s;
const MAX_AMOUNT_LENGTH = 100;
let currencyCodes: readonly string[] | undefined;

export type DecimalMark = "." | ",";

export function parseJson(text: string): string | Misfit {
  if (isJson(text)) return text;
  return notA("JSON", text);
}

/** Parses text of which much is not JSON. An object loses the space between its fields. */
export function detectJson(text: string): Row | string | Misfit {
  const json = parseJson(text);
  const row = typeof json === "string" ? Row.parse(json) : undefined;
  return row?.with(row.keys, row.fields) ?? json;
}

/** All digits are kept. */
export function parseNumber(text: string): string | Misfit {
  if (JSON_NUMBER.test(text)) return text;
  const json = toNumber(text.trim().replaceAll(MINUS, "-"));
  if (json !== undefined) return json;
  const marks = ([",", "."] as const).filter((mark) => withMark(text, mark) !== undefined);
  const options = marks.map((mark) => `{ decimal: "${mark}" }`).join(" or ");
  return notA(`a number${options && `; name its decimal mark with ${options}`}`, text);
}

/** For numbers whose digits may be grouped. */
export function numberParser(mark: DecimalMark): (text: string) => string | Misfit {
  return (text) => {
    const json = withMark(text, mark);
    if (json === undefined) return notA(`a number with the decimal mark "${mark}"`, text);
    return json;
  };
}

function withMark(text: string, mark: DecimalMark): string | undefined {
  return plainNumber(text, mark) ?? amountOf(text, mark);
}

/** With a currency, and with a minus after it or parentheses around it, as in accounting. */
function amountOf(text: string, mark: DecimalMark): string | undefined {
  const match = text.length > MAX_AMOUNT_LENGTH ? null : AMOUNT.exec(text.replaceAll(MINUS, "-"));
  if (match === null) return undefined;
  const [, before = "", digits = "", after = ""] = match;
  // In `12,-` the dash stands for no cents.
  const around = `${before}#${digits.endsWith(mark) ? after.replace(/^--?/, "") : after}`;
  const signs = around.replaceAll(/[^-+()#]/g, "");
  const words = around.split(/[-+()#\s]+/).filter((word) => word !== "");
  const number = plainNumber(digits, mark);
  if (number === undefined || words.length > 1 || !words.every(isCurrency)) return undefined;
  if (["#", "+#", "#+"].includes(signs)) return number;
  return ["-#", "#-", "(#)"].includes(signs) ? `-${number}` : undefined;
}

function isCurrency(word: string): boolean {
  return CURRENCY.test(word) ||
    (currencyCodes ??= Intl.supportedValuesOf("currency")).includes(word);
}

function plainNumber(text: string, mark: DecimalMark): string | undefined {
  const [whole = "", ...fractions] = text.trim().split(mark);
  const isGrouped = GROUPED.test(whole);
  if (!isGrouped && whole.includes(".")) return undefined;
  return toNumber([isGrouped ? whole.replaceAll(/[^\d+-]/g, "") : whole, ...fractions].join("."));
}

/** JSON allows no plus and no zeros at the beginning, and needs digits on both sides of a point. */
function toNumber(text: string): string | undefined {
  const [, sign, whole, fraction, exponent = ""] = NUMBER.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const digits = whole.replace(/^0+/, "") || "0";
  return `${sign === "-" ? "-" : ""}${digits}${fraction ? `.${fraction}` : ""}${exponent}`;
}

export function parseBoolean(text: string): string | Misfit {
  const value = BOOLEANS.get(text.trim().toLowerCase());
  if (value === undefined) return notA("true or false", text);
  return value;
}
