/** Parsers that make a row of a line of a log. */
import { Buffer, isUtf8 } from "node:buffer";
import { PIPELINE_LIMITS, STEP_LIMITS, tryParseJson } from "../base/mod.ts";
import { formatValue } from "../base/config/mod.ts";
import { type Compiled, compileRegex } from "../model/expressions/mod.ts";
import { Layout, Name, quoteString, Row } from "../model/record/mod.ts";
import { trySplitRow } from "../formats/csv/csv.ts";
import { Misfit, notA } from "./misfit.ts";

export function regexParser(pattern: string): Compiled<(text: string) => Row | Misfit> {
  const budget = { instructions: PIPELINE_LIMITS.patternInstructions };
  const compiled = compileRegex(pattern, budget, STEP_LIMITS.linePatternLength);
  if (!compiled.ok) return compiled;
  const regex = compiled.value;
  const groups = regex.names.map(([, number]) => number);
  if (groups.length === 0) {
    return { ok: false, error: String.raw`has no named group, such as (?P<status>\d+)` };
  }
  const maxLength = Math.floor(STEP_LIMITS.lineSearchSteps / regex.instructions);
  const layout = new Layout(regex.names.map(([name]) => name));
  const value = (text: string): Row | Misfit => {
    if (text.length > maxLength) {
      return new Misfit(() =>
        `the text is ${text.length} characters; the limit for this pattern is ${maxLength}`
      );
    }
    const bounds = regex.findBounds(text);
    if (bounds === undefined) {
      return new Misfit(() => `${formatValue(text)} does not match the regex`);
    }
    const values = groups.map((group) => {
      const start = bounds[2 * group] ?? -1;
      return start < 0 ? "null" : quoteString(text.slice(start, bounds[2 * group + 1]));
    });
    return Row.of({ layout, values });
  };
  return { ok: true, value };
}

export function parseCsvList(text: string): string | Misfit {
  const cells = trySplitRow(text, ",", '"');
  return typeof cells === "string" ? new Misfit(() => cells) : JSON.stringify(cells);
}

export function csvParser(
  columns: readonly string[],
  delimiter: string,
): (text: string) => Row | Misfit {
  const layout = new Layout(columns);
  return (text) => {
    const cells = trySplitRow(text, delimiter, '"');
    if (typeof cells === "string") return new Misfit(() => cells);
    const values = cells.map(quoteString);
    if (values.length === columns.length) return Row.of({ layout, values });
    return new Misfit(() => `the row has ${values.length} values for ${columns.length} columns`);
  };
}

const QUOTED = String.raw`"([^"\\]*(?:\\.[^"\\]*)*)"`;
const ACCESS_LOG = new RegExp(
  String.raw`^(\S+) (\S+) ([^[]+) \[(\d\d)/(\w{3})/(\d{4}):((?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d) ` +
    String.raw`([+-]\d\d)([0-5]\d)\] ${QUOTED} ([1-9]\d\d|000|-) (0|[1-9]\d*|-)` +
    String.raw`(?: ${QUOTED} ${QUOTED})?(?: (.*))?$`,
);
const ADDRESS = String
  .raw`(?:\d+\.\d+\.\d+\.\d+(?::\d+)?|\[?[\da-f]*:[\da-f]*:[\da-f:.]*(?:%\w+)?(?:\]:\d+|\])?)`;
const IS_ADDRESS = new RegExp(`^${ADDRESS},?$`, "i");
const CLIENT = new RegExp(String.raw`^(?:${ADDRESS}|[\w.-]+(?::\d+)?|unix:|@)$`, "i");
/** Apache's `%v:%p`. */
const VIRTUAL_HOST = /^[\w.-]+:\d+ (?=\S+ \S+ [^[\s]+ \[)/;
const MAX_CLIENT_LENGTH = 260;
const REQUEST = /^([A-Z][A-Z_-]*) (.+) (HTTP\/[\d.]+)$/;
const MONTHS: ReadonlyMap<string, string> = new Map(
  "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ")
    .map((name, i) => [name, String(i + 1).padStart(2, "0")]),
);
const CONTROLS: Readonly<Record<string, string>> = { b: "\b", n: "\n", r: "\r", t: "\t", v: "\v" };

const ACCESS_LAYOUT = new Layout([
  "client",
  "identity",
  "user",
  "time",
  "method",
  "path",
  "protocol",
  "status",
  "bytes",
  "referer",
  "user_agent",
  "extra",
]);
const HOST_LAYOUT = new Layout([...ACCESS_LAYOUT.names, "host"]);

/** The common and the combined format of Apache and nginx, and Apache's `vhost_combined`. */
export function parseAccessLog(text: string): Row | Misfit {
  const line = text.trim();
  let match = matchAccessLog(line);
  const host = match === null ? VIRTUAL_HOST.exec(line)?.[0] : undefined;
  if (host !== undefined) match = matchAccessLog(line.slice(host.length));
  if (host !== undefined && !isAddress(match?.[1] ?? "")) match = null;
  const time = match === null ? undefined : timeOf(match);
  if (match === null || time === undefined) {
    return notA("in the common or combined log format; read other formats with { regex: … }", text);
  }
  const request = REQUEST.exec(match[10] ?? "");
  const status = match[11];
  const bytes = match[12] as string;
  const values = [
    valueOf(match[1]),
    valueOf(match[2]),
    valueOf(match[3]),
    `"${time}"`,
    valueOf(request?.[1]),
    valueOf(request?.[2] ?? match[10]),
    valueOf(request?.[3]),
    status === "-" ? "null" : String(Number(status)),
    bytes === "-" ? "0" : bytes,
    valueOf(match[13]),
    valueOf(match[14]),
    valueOf(match[15]),
  ];
  if (host === undefined) return Row.of({ layout: ACCESS_LAYOUT, values });
  return Row.of({ layout: HOST_LAYOUT, values: [...values, `"${host.trimEnd()}"`] });
}

/** A user's name can have spaces, so the pattern alone also takes lines with more fields in front. */
function matchAccessLog(line: string): RegExpExecArray | null {
  const match = ACCESS_LOG.exec(line);
  if (match === null) return null;
  const [, client = "", identity = "", user = ""] = match;
  if (client.length > MAX_CLIENT_LENGTH || !CLIENT.test(client)) return null;
  const isShifted = user.includes(" ")
    ? identity !== "-" || user.split(" ").some((word) => word === "-" || isAddress(word))
    : isAddress(identity);
  return isShifted ? null : match;
}

function isAddress(text: string): boolean {
  return text.length <= MAX_CLIENT_LENGTH && IS_ADDRESS.test(text);
}

/** RFC 3339 with the offset of the log; undefined if there is no such day. */
function timeOf(match: RegExpExecArray): string | undefined {
  const [day, month, year] = [Number(match[4]), MONTHS.get(match[5] ?? ""), match[6]];
  if (month === undefined || day === 0) return undefined;
  if (day > 28 && new Date(Date.UTC(Number(year), Number(month) - 1, day)).getUTCDate() !== day) {
    return undefined;
  }
  const offset = `${match[8]}:${match[9]}`;
  return `${year}-${month}-${match[4]}T${match[7]}${offset === "+00:00" ? "Z" : offset}`;
}

function valueOf(text = "-"): string {
  if (text === "-") return "null";
  return quoteString(text.includes("\\") ? unescape(text, SERVER_ESCAPE) : text);
}

const SERVER_ESCAPE = /(?:\\x[\da-fA-F]{2})+|\\(["\\bnrtv])/g;
/** Go also escapes characters. */
const GO_ESCAPE = new RegExp(
  String.raw`${SERVER_ESCAPE.source}|\\(?:u|U000[\da-fA-F]|U0010)[\da-fA-F]{4}`,
  "g",
);

/** Bytes that are not UTF-8 stay as they are written. */
function unescape(text: string, escape: RegExp): string {
  return text.replaceAll(escape, (all, letter?: string) => {
    if (letter !== undefined) return CONTROLS[letter] ?? letter;
    if (all[1] !== "x") return String.fromCodePoint(parseInt(all.slice(2), 16));
    const bytes = Buffer.from(all.replaceAll("\\x", ""), "hex");
    return isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : all;
  });
}

/** It can contain apostrophes, and ends before the next such value. */
const SINGLE_QUOTED = String.raw`'((?:\\.|(?!\s[^\s=]+=')[^\\])*?)'`;
/** A line is parsed without a pause. */
const MAX_PAIRS = 100_000;
const PAIR = new RegExp(
  String.raw`\s*([^\s="]+)(?:=(?:${QUOTED}|${SINGLE_QUOTED}|(?!")(\S*)))?(?=\s|$)`,
  "y",
);
/** The start of a pair on the same line. It excludes URLs, paths and flags, and the padding of base64. */
const PLAIN_PAIR = /^[ \t]*[\p{L}_@][\p{L}\d_.@#/[\]-]*=(?!=$)/u;

/**
 * Of several values of a key, the last counts. With `words`, a key that has no value anywhere in the line is true.
 * With `pairs`, such a word shows that the text is prose.
 */
export function parseLogfmt(text: string, accepts: "words" | "pairs"): Row | Misfit {
  const line = text.trimEnd();
  const values = new Map<string, string>();
  let hasValue = false;
  let count = 0;
  for (let at = PAIR.lastIndex = 0; at < line.length; at = PAIR.lastIndex) {
    if (++count > MAX_PAIRS) return notA(`logfmt within the limit of ${MAX_PAIRS} keys`, text);
    const match = PAIR.exec(line);
    if (match === null || (accepts === "pairs" && !PLAIN_PAIR.test(match[0]))) {
      return notA(`logfmt: there is no key=value at character ${at + 1}`, text);
    }
    const key = match[1] ?? "";
    const quoted = match[2] ?? match[3]?.replaceAll(/\\./g, (it) => it === "\\'" ? "'" : it);
    const value = quoted === undefined ? match[4] : unquote(quoted);
    hasValue ||= value !== undefined && (accepts === "words" || match[4] !== "");
    values.set(key, value === undefined ? values.get(key) ?? "true" : quoteString(value));
  }
  if (!hasValue) return notA("logfmt: it has no key=value", text);
  return Row.ofNames([...values.keys()].map(Name.of), [...values.values()]);
}

function unquote(text: string): string {
  if (!text.includes("\\")) return text;
  return tryParseJson(`"${text}"`) as string | undefined ?? unescape(text, GO_ESCAPE);
}
