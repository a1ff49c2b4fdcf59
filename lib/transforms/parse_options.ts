/** The options of `parse`: a rule for each field. */
import * as z from "zod";
import { formatName } from "../base/config/mod.ts";
import { isTimeZone, patternError } from "../model/expressions/mod.ts";
import type { FieldType } from "../model/record/mod.ts";
import { checkKey, PAYLOAD } from "../steps/options/field_paths.ts";
import { nonEmptyMap } from "../steps/options/schema.ts";
import { type Finding, StepUnavailableError, type Written } from "../steps/step.ts";
import { type Format, FORMATS, forMerge, syslogFormat, TEXT, typed } from "./parse_formats.ts";
import { csvParser, regexParser } from "./parse_lines.ts";
import { numberParser } from "./parse_values.ts";
import { dateParser, isoParser, patternParser } from "./timestamps.ts";

export type Rule = {
  /** The first format that fits counts. */
  readonly formats: readonly Format[];
  readonly keepsMisfits: boolean;
  readonly merges: boolean;
  /** The type of all results, if they have one. */
  readonly type: FieldType | undefined;
};

export type Rules = Readonly<Record<string, Rule>>;

/** A record passes all formats of a field without a pause. */
export const MAX_FORMATS = 16;

const NAMES = Object.keys(FORMATS) as (keyof typeof FORMATS)[];

const FORMAT_ERROR = `must be one of ${NAMES.join(", ")}, { csv: [COLUMN, ...] }, ` +
  '{ regex: PATTERN }, { decimal: "," }, { timestamp: "%d/%m/%Y %R" }, { date: "%d/%m/%Y" }, ' +
  "{ zone: Europe/Berlin } or { format: number, nulls: [N/A] }";

/** YAML reads NULL without quotes as null. */
const nulls = z.array(z.union([z.string(), z.number(), z.null()])).min(1).optional();
const zone = z.string().refine(isTimeZone);

/** The options that a field can have beside any format. */
const COMMON = {
  nulls,
  otherwise: z.enum(["keep"]).optional(),
  merge: z.boolean().optional(),
} as const;

type Common = z.output<z.ZodObject<typeof COMMON>>;
type Choice = Common & { readonly format: Format };

/** Returns the ways to write one format. A map can also have the keys of `common`. */
function listForms(common: z.ZodRawShape): z.ZodType<Choice>[] {
  const mapOf = <Shape extends z.ZodRawShape>(
    shape: Shape,
    create: (options: z.output<z.ZodObject<Shape>>) => Format,
  ): z.ZodType<Choice> =>
    z.strictObject({ ...shape, ...common }).transform((options) => ({
      ...options as Common,
      format: create(options as z.output<z.ZodObject<Shape>>),
    }));
  return [
    z.enum(NAMES).transform((name) => ({ format: FORMATS[name] })),
    mapOf(
      { csv: z.array(z.string().min(1)).min(1), delimiter: z.string().length(1).default(",") },
      ({ csv, delimiter }) => ({ parse: csvParser(csv, delimiter), hasFields: true }),
    ),
    mapOf(
      { decimal: z.enum([",", "."]) },
      ({ decimal }) => typed("number", numberParser(decimal)),
    ),
    mapOf({ zone }, ({ zone }) => typed("timestamp", isoParser(zone))),
    mapOf(
      { timestamp: z.string().min(1), zone: zone.optional() },
      ({ timestamp, zone }) => typed("timestamp", patternParser(timestamp, zone)),
    ),
    mapOf(
      { date: z.string().min(1), zone: zone.optional() },
      ({ date, zone }) => typed("date", dateParser(date, zone)),
    ),
    mapOf({ regex: z.string().min(1) }, ({ regex }) => regexFormat(regex)),
    mapOf(
      { format: z.enum([...NAMES, "text"]) },
      ({ format }) => format === "text" ? TEXT : FORMATS[format],
    ),
    mapOf(
      { format: z.enum(["syslog"]), zone },
      ({ zone }) => syslogFormat(zone),
    ),
  ];
}

/** `checkRules` refuses a wrong pattern, unless it comes from a reference. */
function regexFormat(regex: string): Format {
  const parser = regexParser(regex);
  const parse = parser.ok ? parser.value : (): never => {
    throw new StepUnavailableError(`the regex ${parser.error}`);
  };
  return { parse, isRegex: true, hasFields: true };
}

const item = z.union(listForms({})).transform(({ format }) => format);
const list = z.array(item).min(1).max(MAX_FORMATS);

const rule = z.union([
  ...listForms(COMMON),
  z.strictObject({ format: list, ...COMMON }),
], { error: ({ input }) => explainRule(input) }).transform(toRule);

export const RULES: z.ZodType<Rules> = nonEmptyMap(
  rule,
  "must be a map from fields to formats, such as { net: number }",
);

function toRule(options: Common & { readonly format: Format | Format[] }): Rule {
  const keepsMisfits = options.otherwise === "keep";
  const merges = options.merge === true;
  const isMixed = Array.isArray(options.format) || keepsMisfits || merges;
  const words = options.nulls?.map((word) => String(word).trim().toLowerCase());
  const formats = [options.format].flat().map((format): Format => ({
    ...format,
    ...isMixed && format.detect && { parse: format.detect },
    ...words && { nulls: new Set(words) },
  }));
  const type = formats[0]?.type;
  return {
    formats: merges ? formats.map(forMerge) : formats,
    keepsMisfits,
    merges,
    type: !keepsMisfits && formats.every((format) => format.type === type) ? type : undefined,
  };
}

function explainRule(input: unknown): string {
  if (Array.isArray(input)) return "must have its list in format, as in { format: [json, logfmt] }";
  const { zone, decimal, format, otherwise, merge, nulls: words }: Written = Object(input);
  if (!nulls.safeParse(words).success) return "must have a list in nulls, such as [N/A, none]";
  if (!COMMON.otherwise.safeParse(otherwise).success) {
    return "must have otherwise: keep, or no otherwise for dead letters";
  }
  if (!COMMON.merge.safeParse(merge).success) return "must have true or false in merge";
  if (Array.isArray(format)) return explainList(format);
  if (typeof zone === "string" && !isTimeZone(zone)) {
    return "must have a zone such as Europe/Berlin, UTC or +01:00";
  }
  return decimal === undefined ? FORMAT_ERROR : 'must be { decimal: "," } or { decimal: "." }';
}

function explainList(items: readonly unknown[]): string {
  const index = items.findIndex((written) => !item.safeParse(written).success);
  if (index < 0) {
    return `must have 1 to ${MAX_FORMATS} formats, and only otherwise, merge or nulls beside them`;
  }
  const misplaced = Object.keys(COMMON).find((name) => name in Object(items[index]));
  if (misplaced !== undefined) return `must have ${misplaced} beside its list, not in an item`;
  return `format[${index}] ${explainRule(items[index])}`;
}

export function checkRules(rules: Written): Finding[] {
  return Object.entries(rules).flatMap(([key, written]) => [
    ...checkKey(key),
    ...checkPatterns(formatName(key), Object(written)),
    ...checkMerge(key, Object(written)),
  ]);
}

function checkPatterns(path: string, written: Written): Finding[] {
  const { format, regex } = written;
  if (Array.isArray(format)) {
    return format.flatMap((one, i) => checkPatterns(`${path}.format[${i}]`, Object(one)));
  }
  const parser = typeof regex === "string" ? regexParser(regex) : undefined;
  if (parser?.ok === false) {
    return [{ severity: "error", path: `${path}.regex`, message: parser.error }];
  }
  const name = "date" in written ? "date" : "timestamp";
  const pattern = written[name];
  const message = typeof pattern === "string" ? patternError(pattern) : undefined;
  return message === undefined ? [] : [{ severity: "error", path: `${path}.${name}`, message }];
}

function checkMerge(key: string, written: Written): Finding[] {
  if (written.merge !== true) return [];
  const path = `${formatName(key)}.merge`;
  if (key === PAYLOAD) {
    const message = "needs a field, since the result of . is the whole payload; remove merge";
    return [{ severity: "error", path, message }];
  }
  const formats = rule.safeParse(written).data?.formats ?? [];
  if (formats.every(({ hasFields }) => hasFields)) return [];
  const message = "needs formats that give fields, such as json or { regex: PATTERN }; " +
    "remove merge, or the other formats";
  return [{ severity: "error", path, message }];
}
