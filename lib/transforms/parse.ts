import * as z from "zod";
import { formatName } from "../base/config/mod.ts";
import { EvaluationError, isTimeZone, patternError, type Warn } from "../model/expressions/mod.ts";
import { parseCsvRow } from "../formats/csv/csv.ts";
import { transform } from "../steps/define_step.ts";
import {
  type FieldType,
  joinRow,
  JsonObject,
  quoteString,
  RecordError,
  type Row,
  type Shape,
  type StepRecord,
  stringOf,
  withoutFields,
} from "../model/record/mod.ts";
import { nonEmptyMap } from "../steps/options/schema.ts";
import { type Finding, StepUnavailableError } from "../steps/step.ts";
import { checkKey, fieldPath, PAYLOAD } from "../steps/options/field_paths.ts";
import { csvParser, parseAccessLog, parseLogfmt, regexParser } from "./parse_lines.ts";
import { numberParser, parseBoolean, parseJson, parseNumber } from "./parse_values.ts";
import { dateParser, isoParser, patternParser } from "./timestamps.ts";
import { PARSED_TYPES, ParsedShapes } from "./parsed_shapes.ts";
import { editFields } from "./edit_fields.ts";
import { transformEach } from "./transform_each.ts";

/** Returns a row, or other JSON as text. Throws RecordError for text that is not in the format. */
type Parser = ((text: string, nowMs: number, warn?: Warn) => Row | string) & {
  /** Of its results, if they have one. */
  readonly type?: FieldType;
  /** Its cost per character can be high. */
  readonly isRegex?: true;
  /** Texts that become null, in lower case. */
  readonly nulls?: ReadonlySet<string>;
};

/** A new function, which can take other properties. */
function copyOf(parse: Parser): Parser {
  return (text, nowMs, warn) => parse(text, nowMs, warn);
}

function typed(name: keyof typeof PARSED_TYPES, parse: Parser): Parser {
  const type = PARSED_TYPES[name];
  return Object.assign(copyOf(parse), { type });
}

/** It also reads values that are not text. */
function isTime({ type }: Parser): boolean {
  return type?.kind === "date" || type?.kind === "timestamp";
}

const PARSERS = {
  json: parseJson,
  csv: (text) => JSON.stringify(parseCsvRow(text, ",")),
  number: typed("number", parseNumber),
  boolean: typed("boolean", parseBoolean),
  timestamp: typed("timestamp", isoParser()),
  date: typed("date", dateParser()),
  access_log: parseAccessLog,
  logfmt: parseLogfmt,
} as const satisfies Record<string, Parser>;

const FORMATS = Object.keys(PARSERS) as (keyof typeof PARSERS)[];

const NEWER_FORMATS: ReadonlyMap<unknown, number> = new Map(
  Object.entries({ access_log: 3, logfmt: 3, date: 4 }),
);

const FORMAT_ERROR = `must be one of ${FORMATS.join(", ")}, { csv: [COLUMN, ...] }, ` +
  '{ regex: PATTERN }, { decimal: "," }, { timestamp: "%d/%m/%Y %R" }, { date: "%d/%m/%Y" }, ' +
  "{ zone: Europe/Berlin } or { format: number, nulls: [N/A] }";

/** YAML reads NULL without quotes as null. */
const nulls = z.array(z.union([z.string(), z.number(), z.null()])).min(1).optional()
  .meta({ since: 4 });

/** The format of a map with these keys, and `nulls`. */
function mapOf<Shape extends z.ZodRawShape>(
  shape: Shape,
  create: (options: z.output<z.ZodObject<Shape>>) => Parser,
): z.ZodType<Parser> {
  return z.strictObject({ ...shape, nulls }).transform((options) => {
    const parse = create(options as z.output<z.ZodObject<Shape>>);
    const words = (options as { nulls?: readonly unknown[] }).nulls;
    if (words === undefined) return parse;
    const nulls = new Set(words.map((word) => String(word).trim().toLowerCase()));
    return Object.assign(copyOf(parse), parse, { nulls });
  });
}

const zone = z.string().refine(isTimeZone).meta({ since: 3 });

/** `check` refuses a wrong pattern, unless it comes from a reference. */
function matching(regex: string): Parser {
  const parser = regexParser(regex);
  if (parser.ok) return Object.assign(parser.value, { isRegex: true as const });
  return () => {
    throw new StepUnavailableError(`the regex ${parser.error}`);
  };
}

const format = z.union([
  z.enum(FORMATS).transform((name): Parser => PARSERS[name]),
  mapOf(
    { csv: z.array(z.string().min(1)).min(1), delimiter: z.string().length(1).default(",") },
    ({ csv, delimiter }) => csvParser(csv, delimiter),
  ),
  mapOf(
    { decimal: z.enum([",", "."]).meta({ since: 3 }) },
    (it) => typed("number", numberParser(it.decimal)),
  ),
  mapOf({ zone }, ({ zone }) => typed("timestamp", isoParser(zone))),
  mapOf(
    { timestamp: z.string().min(1), zone: zone.optional() },
    ({ timestamp, zone }) => typed("timestamp", patternParser(timestamp, zone)),
  ),
  mapOf(
    { date: z.string().min(1).meta({ since: 4 }), zone: zone.optional() },
    ({ date, zone }) => typed("date", dateParser(date, zone)),
  ),
  mapOf({ regex: z.string().min(1).meta({ since: 3 }) }, ({ regex }) => matching(regex)),
  mapOf(
    { format: z.enum([...FORMATS, "text"]).meta({ since: 4 }) },
    ({ format }) => format === "text" ? typed("text", quoteString) : PARSERS[format],
  ),
], { error: ({ input }) => formatError(input) });

function formatError(input: unknown): string {
  const { zone, decimal, nulls: words }: Readonly<Record<string, unknown>> = Object(input);
  if (!nulls.safeParse(words).success) return "must have a list in nulls, such as [N/A, none]";
  if (typeof zone === "string" && !isTimeZone(zone)) {
    return "must have a zone such as Europe/Berlin, UTC or +01:00";
  }
  return decimal === undefined ? FORMAT_ERROR : 'must be { decimal: "," } or { decimal: "." }';
}

export const PARSE = transform({
  name: "parse",
  since: 1,
  summary: "Turns text in fields of the JSON payload into values",
  details: `Each key is a field or a path, \`.\` the whole payload.

| Format                                | Text                                                    | Becomes                       |
| ------------------------------------- | ------------------------------------------------------- | ----------------------------- |
| \`json\`                                | \`{"a": 1}\`                                              | the value                     |
| \`csv\`                                 | \`7,"Doe, Jane"\`                                         | \`["7", "Doe, Jane"]\`          |
| \`{ csv: [id, name], delimiter: ";" }\` | \`7;Jane\`                                                | \`{"id": "7", "name": "Jane"}\` |
| \`number\`                              | \`0012.50\`                                               | \`12.50\`                       |
| \`{ decimal: "," }\`                    | \`1.234,56\`, \`1 234,56\`                                  | \`1234.56\`                     |
| \`{ decimal: "." }\`                    | \`1,234.56\`                                              | \`1234.56\`                     |
| \`boolean\`                             | \`true\`, \`t\`, \`yes\`, \`y\`, \`on\`, \`1\`, and their opposites | \`true\` or \`false\`             |
| \`timestamp\`                           | ISO 8601, or seconds or milliseconds since 1970         | \`"2026-12-17T10:00:00Z"\`      |
| \`{ zone: Europe/Berlin }\`             | the same, such as \`2026-12-17 11:00\`                    | \`"2026-12-17T10:00:00.000Z"\`  |
| \`{ timestamp: "%d/%m/%Y %H:%M" }\`     | \`17/12/2026 10:00\`                                      | \`"2026-12-17T10:00:00.000Z"\`  |
| \`date\`                                | the same as for \`timestamp\`                             | \`"2026-12-17"\`                |
| \`{ date: "%d.%m.%y" }\`                | \`17.12.26\`                                              | \`"2026-12-17"\`                |

\`decimal\` also reads negative amounts such as \`12,50-\` and \`(12,50)\`. It leaves out one currency sign or code, as in
\`1,44 €\` or \`USD 5\`.

A date is the day as it is written. With \`zone\` beside its pattern, a time with an offset gives the day in that zone.

Times without an offset are UTC, unless \`zone\` is set; \`zone\` can be combined with \`timestamp\`. If a local time occurs
twice, the first is used, with a warning. A time that the clocks skip is a dead letter. Digits that could be a date or a time since 1970,
such as \`202603011000\`, are a dead letter too: name their format. CST, IST and AST are ambiguous, and need \`zone\`.

The directives of a timestamp are those of \`strftime\`, with English names:

| Part          | Directives                                                              |
| ------------- | ----------------------------------------------------------------------- |
| year          | \`%Y\` (four digits), \`%y\` (two); without one, at most three days ahead   |
| month, day    | \`%m\`, \`%b\` or \`%B\` (Jan, January), \`%d\` or \`%e\`, \`%j\` (day of the year) |
| week, weekday | \`%G\` with \`%V\`, \`%U\`, \`%W\`; \`%a\` or \`%A\` (Mon, Monday), \`%u\`, \`%w\`      |
| time          | \`%H\`, \`%I\` with \`%p\`, \`%M\`, \`%S\`; \`.%L\`, \`.%f\` or \`.%N\` for a fraction  |
| offset        | \`%z\` or \`%Z\` (+0100, +01:00, +01, Z, UTC, CET, EDT)                     |
| since 1970    | \`%s\` (seconds), \`%Q\` (milliseconds)                                     |
| short forms   | \`%F\` (\`%Y-%m-%d\`), \`%D\` (\`%m/%d/%y\`), \`%T\` (\`%H:%M:%S\`), \`%R\` (\`%H:%M\`) |

For lines of logs, such as the field \`line\` of a [file](file.md#formats) with \`format: text\`:

| Format               | Fields of the object that the text becomes                                                |
| -------------------- | ----------------------------------------------------------------------------------------- |
| \`{ regex: PATTERN }\` | the groups \`(?P<name>…)\` of the first match, as strings or null; the syntax is RE2's      |
| \`logfmt\`             | each \`key=value\` as a string, also in \`"\` or \`'\`; a key without any value is \`true\`       |
| \`access_log\`         | those of the common and combined formats of Apache and nginx; \`-\` is null, or 0 for bytes |

\`access_log\` gives \`client\`, \`identity\`, \`user\`, \`time\` (RFC 3339), \`method\`, \`path\`, \`protocol\`, the numbers
\`status\` and \`bytes\`, \`referer\`, \`user_agent\`, and \`extra\` for the rest of the line. A request that is not HTTP is all in
\`path\`. Apache's \`vhost_combined\` also gives \`host\`. A line with other fields in front, as from syslog, is a dead letter.
To make these fields the whole payload, read the file with \`format: raw\` and write \`parse: { ".": access_log }\`.

Empty text and \`null\` become null. \`nulls\` names more such values, in upper or lower case: \`{ decimal: ",", nulls: [N/A, "-"] }\`.
With \`nulls\`, write a simple format as \`{ format: number, nulls: [N/A] }\`; \`format: text\` keeps all other text.

Values that are not text stay as they are, except for timestamps and dates. A record whose text is not in the format becomes
a dead letter.

A field that is parsed as a date, timestamp, number or boolean has that [type](../types.md) in a new SQL column, in Parquet
and in a registered schema. A field within an object has none.`,
  example: `parse:
  net: number
  ordered_at: { timestamp: "%d/%m/%Y" }`,
  options: nonEmptyMap(format, "must be a map from fields to formats, such as { net: number }"),
  newerValues: (written) =>
    Object.entries(written).map(([field, format]) => ({
      name: `${field}: ${format}`,
      since: NEWER_FORMATS.get(format) ?? 1,
    })),
  check: (formats) => Object.entries(formats).flatMap(([key, one]) => checkFormat(key, one)),
  rows: { reshape: (shape, members) => parsedIn(shape, members) },
  create: (members, context) => {
    const { [PAYLOAD]: parsePayload, ...rest } = members;
    const parsers = Object.entries(rest).map(([key, parse]) => [fieldPath(key), parse] as const);
    const hasRegex = Object.values(members).some(({ isRegex }) => isRegex);
    const shapes = new ParsedShapes(parsers.map(([path, { type }]) => [path, type]));
    const toOutput = (record: StepRecord, object: JsonObject): StepRecord => {
      const output = record.withPayload(object);
      output.adoptShape(shapes.of(record.shape, object));
      return output;
    };
    return transformEach(context, (record, missing, values) => {
      if (hasRegex) values.consumeSteps(record.size / 2);
      const nowMs = values.nowMs ?? context.clock.wall();
      const parsed = parsePayload === undefined ? record : record.withPayload(
        parseWhole(record.text, parsePayload, nowMs, values.warn),
      );
      if (parsers.length === 0) return [parsed];
      const edits = parsers.map(([path, parse]) => ({
        path,
        edit(value: string): string {
          // Before the value can fail.
          missing.note(path, true, parsed);
          return parseMember(path, value, parse, nowMs, values.warn);
        },
      }));
      return editFields(parsed, edits, missing, toOutput);
    });
  },
});

function parsedIn(shape: Shape, members: object): Shape | undefined {
  return PAYLOAD in members ? undefined : withoutFields(shape, Object.keys(members).map(fieldPath));
}

function checkFormat(key: string, written: unknown): Finding[] {
  const { timestamp, date, regex } = written as Readonly<Record<string, unknown>>;
  const parser = typeof regex === "string" ? regexParser(regex) : undefined;
  if (parser?.ok === false) {
    return [{ severity: "error", path: `${formatName(key)}.regex`, message: parser.error }];
  }
  const [name, pattern] = date === undefined ? ["timestamp", timestamp] : ["date", date];
  const message = typeof pattern === "string" ? patternError(pattern) : undefined;
  if (message === undefined) return checkKey(key);
  return [...checkKey(key), { severity: "error", path: `${formatName(key)}.${name}`, message }];
}

function isNull(text: string, { nulls }: Parser): boolean {
  return nulls?.has(text.trim().toLowerCase()) ?? false;
}

function parseWhole(text: string, parse: Parser, nowMs: number, warn: Warn): JsonObject | string {
  const parsed = isNull(text, parse) ? "null" : parse(text, nowMs, warn);
  return typeof parsed === "string" ? parsed : JsonObject.ofRow(parsed);
}

function parseMember(
  path: string,
  value: string,
  parse: Parser,
  nowMs: number,
  warn: Warn,
): string {
  const isText = value.startsWith('"');
  const text = isText ? stringOf(value) : value;
  if (isNull(text, parse)) return "null";
  if (!isText && !isTime(parse)) return value;
  if (text.trim() === "" || text === "null") return "null";
  try {
    const parsed = parse(text, nowMs, warn);
    return typeof parsed === "string" ? parsed : joinRow(parsed);
  } catch (error) {
    if (!(error instanceof RecordError || error instanceof EvaluationError)) throw error;
    throw new RecordError(`${path}: ${error.message}`);
  }
}
