/** The formats of `parse`, and the choice among several. */
import { formatValue } from "../base/config/mod.ts";
import { EvaluationError, type Warn } from "../model/expressions/mod.ts";
import { type FieldType, quoteString, Row, stringOf } from "../model/record/mod.ts";
import { Misfit, notA } from "./misfit.ts";
import { parseAccessLog, parseCsvList, parseLogfmt } from "./parse_lines.ts";
import { syslogDetector, syslogParser } from "./parse_syslog.ts";
import { detectJson, parseBoolean, parseJson, parseNumber } from "./parse_values.ts";
import { PARSED_TYPES } from "./parsed_shapes.ts";
import { dateParser, isoParser } from "./timestamps.ts";

/** A row, or other JSON as text. */
export type Parsed = Row | string | Misfit;

type Parser = (text: string, nowMs: number, warn?: Warn) => Parsed;

export type Format = {
  readonly parse: Parser;
  /** Replaces `parse` if the input is expected to have other text too. */
  readonly detect?: Parser;
  /** The type of all results, if they have one. */
  readonly type?: FieldType;
  /** Whether a result can be an object. */
  readonly hasFields?: true;
  /** The cost of a regex per character can be high. */
  readonly isRegex?: true;
  /** Texts that become null, in lower case. */
  readonly nulls?: ReadonlySet<string>;
};

export function typed(name: keyof typeof PARSED_TYPES, parse: Parser): Format {
  return { parse, type: PARSED_TYPES[name] };
}

export function syslogFormat(zone?: string): Format {
  return { parse: syslogParser(zone), detect: syslogDetector(zone), hasFields: true };
}

export const FORMATS = {
  json: { parse: parseJson, detect: detectJson, hasFields: true },
  csv: { parse: parseCsvList },
  number: typed("number", parseNumber),
  boolean: typed("boolean", parseBoolean),
  timestamp: typed("timestamp", isoParser()),
  date: typed("date", dateParser()),
  access_log: { parse: parseAccessLog, hasFields: true },
  logfmt: {
    parse: (text) => parseLogfmt(text, "words"),
    detect: (text) => parseLogfmt(text, "pairs"),
    hasFields: true,
  },
  syslog: syslogFormat(),
} as const satisfies Record<string, Format>;

export const TEXT: Format = typed("text", quoteString);

/** Returns a format that only objects fit. `merge` keeps the text, so the lines after the first can stay unparsed. */
export function forMerge(format: Format): Format {
  const parse: Parser = (text, nowMs, warn) => {
    const parsed = format.parse(text, nowMs, warn);
    if (typeof parsed === "string") {
      return Row.parse(parsed) ?? notA("a JSON object, which merge needs", text);
    }
    const lineEnd = parsed instanceof Misfit ? text.search(/\r?\n/) : -1;
    return lineEnd < 0 ? parsed : parse(text.slice(0, lineEnd), nowMs, warn);
  };
  return { ...format, parse };
}

export function parsePayload(
  text: string,
  formats: readonly Format[],
  nowMs: number,
  warn: Warn,
): Parsed {
  return findFit(text, formats, (format) => format.parse(text, nowMs, warn));
}

/** `value` is the JSON of a field. */
export function parseField(
  value: string,
  formats: readonly Format[],
  nowMs: number,
  warn: Warn,
): Parsed {
  const isText = value.startsWith('"');
  const text = isText ? stringOf(value) : value;
  return findFit(text, formats, ({ parse, type }) => {
    if (!isText && type?.kind !== "date" && type?.kind !== "timestamp") return value;
    return text.trim() === "" || text === "null" ? "null" : parse(text, nowMs, warn);
  });
}

function findFit(
  text: string,
  formats: readonly Format[],
  parse: (format: Format) => Parsed,
): Parsed {
  let misfits: Misfit[] | undefined;
  for (const format of formats) {
    if (format.nulls?.has(text.trim().toLowerCase())) return "null";
    try {
      const parsed = parse(format);
      if (!(parsed instanceof Misfit) || formats.length === 1) return parsed;
      (misfits ??= []).push(parsed);
    } catch (error) {
      // A time can have the right form, and still be impossible or ambiguous in its zone.
      if (!(error instanceof EvaluationError)) throw error;
      (misfits ??= []).push(new Misfit(() => error.message));
    }
  }
  return new Misfit(() => explainAll(text, misfits ?? []));
}

function explainAll(text: string, misfits: readonly Misfit[]): string {
  const reasons = misfits.map((misfit) => misfit.explain());
  if (reasons.length === 1) return reasons.join();
  const shown = formatValue(text);
  const list = [...new Set(reasons)].map((reason) => reason.replace(shown, "it")).join("; ");
  return `${shown} fits no format (${list}); add one, or set otherwise: keep`;
}
