import {
  JsonObject,
  RecordError,
  type Row,
  type Shape,
  type StepRecord,
  withoutFields,
} from "../model/record/mod.ts";
import { ValueCounts } from "../steps/value_counts.ts";
import { transform } from "../steps/define_step.ts";
import { fieldPath, PAYLOAD } from "../steps/options/field_paths.ts";
import type { PassStep, StepContext } from "../steps/step.ts";
import { editFields, type FieldEdit } from "./edit_fields.ts";
import { Misfit } from "./misfit.ts";
import { parseField, parsePayload } from "./parse_formats.ts";
import { checkRules, MAX_FORMATS, type Rule, RULES, type Rules } from "./parse_options.ts";
import { ParsedShapes } from "./parsed_shapes.ts";
import { transformEach } from "./transform_each.ts";

export const PARSE = transform({
  name: "parse",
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
| \`timestamp\`                           | ISO 8601, or seconds, ms, µs or ns since 1970           | \`"2026-12-17T10:00:00Z"\`      |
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

A time since 1970 is a number or a string. Its digits give its unit, from 1973 to 2286; for an earlier time, name the format.

The directives of a timestamp are those of \`strftime\`, with English names:

| Part          | Directives                                                              |
| ------------- | ----------------------------------------------------------------------- |
| year          | \`%Y\` (four digits), \`%y\` (two); without one, at most three days ahead   |
| month, day    | \`%m\`, \`%b\` or \`%B\` (Jan, January), \`%d\` or \`%e\`, \`%j\` (day of the year) |
| week, weekday | \`%G\` with \`%V\`, \`%U\`, \`%W\`; \`%a\` or \`%A\` (Mon, Monday), \`%u\`, \`%w\`      |
| time          | \`%H\`, \`%I\` with \`%p\`, \`%M\`, \`%S\`; \`.%L\`, \`.%f\` or \`.%N\` for a fraction  |
| offset        | \`%z\` or \`%Z\` (+0100, +01:00, +01, Z, UTC, CET, EDT)                     |
| since 1970    | \`%s\` (seconds), \`%Q\` or \`%s%L\` (ms), \`%s%f\` (µs), \`%s%N\` (ns)           |
| short forms   | \`%F\` (\`%Y-%m-%d\`), \`%D\` (\`%m/%d/%y\`), \`%T\` (\`%H:%M:%S\`), \`%R\` (\`%H:%M\`) |

For lines of logs, such as the field \`line\` of a [file](file.md#formats) with \`format: text\`:

| Format               | Fields of the object that the text becomes                                                |
| -------------------- | ----------------------------------------------------------------------------------------- |
| \`{ regex: PATTERN }\` | the groups \`(?P<name>…)\` of the first match, as strings or null; the syntax is RE2's      |
| \`logfmt\`             | each \`key=value\` as a string, also in \`"\` or \`'\`; a key without any value is \`true\`       |
| \`access_log\`         | those of the common and combined formats of Apache and nginx; \`-\` is null, or 0 for bytes |
| \`syslog\`             | those of the [\`socket\` source](socket.md#formats), also for the lines of /var/log/syslog  |

\`{ format: syslog, zone: Europe/Berlin }\` names the zone of times without an offset. A line must start with a priority or a time.

\`access_log\` gives \`client\`, \`identity\`, \`user\`, \`time\` (RFC 3339), \`method\`, \`path\`, \`protocol\`, the numbers
\`status\` and \`bytes\`, \`referer\`, \`user_agent\`, and \`extra\` for the rest of the line. A request that is not HTTP is all in
\`path\`. Apache's \`vhost_combined\` also gives \`host\`. A line with other fields in front, as from syslog, is a dead letter.
\`logfmt\` reads \`a='tis b=2 c=dogs'\` as one value.

To make these fields the whole payload, read the file with \`format: raw\` and write \`parse: { ".": access_log }\`.

Empty text and \`null\` become null. \`nulls\` names more such values, in upper or lower case: \`{ decimal: ",", nulls: [N/A, "-"] }\`.
With \`nulls\`, write a simple format as \`{ format: number, nulls: [N/A] }\`; \`format: text\` keeps all other text.

Values that are not text stay as they are, except for timestamps and dates. A record whose text is not in the format becomes
a dead letter.

A field that is parsed as a date, timestamp, number or boolean has that [type](../types.md) in a new SQL column, in Parquet
and in a registered schema. A field within an object has none.

## Mixed lines

\`\`\`yaml
parse:
  message:
    format:
      - json
      - logfmt
      - regex: "(?s)^(?P<level>[A-Z]+) +(?P<msg>.*)"
    otherwise: keep
    merge: true
\`\`\`

| Option            | Effect                                                                                   |
| ----------------- | ---------------------------------------------------------------------------------------- |
| \`format: [A, B]\`  | tries up to ${MAX_FORMATS} formats, and uses the first that fits                                     |
| \`otherwise: keep\` | leaves text that fits no format as it is, and counts it in the advice \`text_unparsed\`    |
| \`merge: true\`     | adds the parsed fields to the top level of the payload, and leaves the text in its field |

\`otherwise\` and \`merge\` also work beside one format: \`{ regex: PATTERN, merge: true }\`. With any of the three options, \`logfmt\`
fits only one line in which every word is \`key=value\`, so \`Listening on port=80\` is prose. With \`merge\`, \`json\` fits only an
object, not \`42\` or \`[1]\`. Among mixed lines, \`syslog\` needs a priority, or a time with a host and a tag.

A field that is missing, null, empty or not text adds no fields, and is not counted. With \`otherwise\`, a field has no type.
A payload that is not UTF-8, or is not an object although a field is named, is still a dead letter.

**\`merge\` overwrites no field**, not even one that is null. A parsed value whose name is taken stays only in the text. To get the
\`message\` and \`time\` that an application wrote, rename those of the container first:

\`\`\`yaml
- rename: { message: line, time: written_at }
- parse: { line: { format: [json, logfmt], otherwise: keep, merge: true } }
- set: { message: record.json.?message.orValue(record.json.line) }
\`\`\`

**A stack trace adds lines to a message.** A regex keeps only what it captures; start it with \`(?s)\`, so that \`.\` matches line
breaks. \`json\`, \`logfmt\` and \`access_log\` do not fit such a message, while \`csv\` and \`syslog\` keep all lines. With \`merge\`, a format
that does not fit the whole text is tried on the first line, and the trace stays in the field.`,
  example: `parse:
  net: number
  ordered_at: { timestamp: "%d/%m/%Y" }`,
  options: RULES,
  check: checkRules,
  rows: {
    reshape: (shape, rules) => parsedIn(shape, rules),
    addedFields: (rules) => PAYLOAD in rules ? undefined : [],
  },
  create: (rules, context) => createParse(rules, context),
});

function createParse(rules: Rules, context: StepContext): PassStep {
  const { [PAYLOAD]: payloadRule, ...rest } = rules;
  const fields = Object.entries(rest).map(([key, rule]) => [fieldPath(key), rule] as const);
  const hasRegex = Object.values(rules).some(({ formats }) => formats.some((it) => it.isRegex));
  const shapes = new ParsedShapes(
    fields.filter(([, { merges }]) => !merges).map(([path, { type }]) => [path, type]),
  );
  const kept = new ValueCounts("text_unparsed");

  function keepOrThrow(misfit: Misfit, path: string, { keepsMisfits }: Rule): void {
    const isPayload = path === PAYLOAD;
    if (!keepsMisfits) throw new RecordError((isPayload ? "" : `${path}: `) + misfit.explain());
    const describe = (): string =>
      `kept unparsed in ${isPayload ? "the payload" : path}, since no format fits`;
    kept.note(path, describe);
  }

  function toOutput(record: StepRecord, object: JsonObject): StepRecord {
    const output = record.withPayload(object);
    output.adoptShape(shapes.of(record.shape, object));
    return output;
  }

  return transformEach(context, (input, missing, values) => {
    if (hasRegex) values.consumeSteps(input.size / 2);
    const nowMs = values.nowMs ?? context.clock.wall();
    let record = input;
    if (payloadRule !== undefined) {
      const parsed = parsePayload(input.text, payloadRule.formats, nowMs, values.warn);
      if (parsed instanceof Misfit) keepOrThrow(parsed, PAYLOAD, payloadRule);
      else if (typeof parsed === "string") record = input.withPayload(parsed);
      else record = input.withPayload(new JsonObject(parsed));
    }
    if (fields.length === 0 || (payloadRule !== undefined && record === input)) return [record];
    const edits = fields.map(([path, rule]): FieldEdit => {
      const merged: Row[] | undefined = rule.merges ? [] : undefined;
      const edit = (value: string): string => {
        // The field is noted before its value can fail.
        missing.note(path, true, record);
        const parsed = parseField(value, rule.formats, nowMs, values.warn);
        if (parsed instanceof Misfit) keepOrThrow(parsed, path, rule);
        else if (merged === undefined) return `${parsed}`;
        else if (typeof parsed !== "string") merged.push(parsed);
        return value;
      };
      return { path, edit, merged };
    });
    return editFields(record, edits, missing, toOutput);
  }, (_count, _signal, pass) => pass().finally(() => kept.report(context.status)));
}

function parsedIn(shape: Shape, rules: Rules): Shape | undefined {
  if (PAYLOAD in rules) return undefined;
  const replaced = Object.entries(rules).filter(([, { merges }]) => !merges);
  return withoutFields(shape, replaced.map(([key]) => fieldPath(key)));
}
