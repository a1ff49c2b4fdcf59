/** Compares what became of the records of a case with what is expected. */
import { diffArrays } from "diff";
import { formatPath } from "../../../base/config/mod.ts";
import { formatCount } from "../output/format.ts";
import { MAX_PAYLOAD } from "../records/record_step.ts";
import type { Outcome } from "./expected_file.ts";
import { canonicalText, isObject } from "./json_values.ts";

/** Per list of records. */
const SHOWN_LINES = 40;
const SHOWN_FIELDS = 10;
/** The search for the shortest difference takes quadratic time; longer ones go by position. */
const MAX_EDITS = 1_000;

/** `key` is the same for equal payloads. */
type Item = {
  readonly payload: unknown;
  readonly key: string;
  readonly error?: string | undefined;
};

/** A run of records that differ. `at` is the number of expected records before it. */
type Hunk = { readonly at: number; readonly missing: Item[]; readonly extra: Item[] };

/** Lines for people: `-` is expected, `+` is what happened. Empty if both agree. */
export function findDifferences(expected: Outcome, actual: Outcome): string[] {
  const [wanted, got] = [listsOf(expected), listsOf(actual)];
  return [...new Set([...got.keys(), ...wanted.keys()])].flatMap((title) => {
    const [before = [], after = []] = [wanted.get(title), got.get(title)];
    const lines = findHunks(before, after).flatMap(formatHunk);
    if (lines.length === 0) {
      const isUnknown = !got.has(title) && unknownSinks(expected, actual).includes(title);
      return isUnknown ? [`${title}: the pipeline has no such sink`] : [];
    }
    const counts = before.length === after.length
      ? ""
      : ` expected ${formatCount(before.length, "record")}, got ${after.length}`;
    const rest = lines.length - SHOWN_LINES;
    const shown = rest > 0 ? [...lines.slice(0, SHOWN_LINES), `… ${rest} more lines`] : lines;
    return [`${title}:${counts}`, ...shown.map((line) => `  ${line}`)];
  });
}

/** An empty list for a misspelled sink would always pass. */
function unknownSinks(expected: Outcome, actual: Outcome): string[] {
  return Object.keys(expected.sinks).filter((id) => !Object.hasOwn(actual.sinks, id))
    .map((id) => `sink ${id}`);
}

function listsOf({ sinks, filtered, dead }: Outcome): Map<string, readonly Item[]> {
  const lists = new Map<string, readonly Item[]>();
  const toItem = (payload: unknown): Item => ({ payload, key: canonicalText(payload) });
  for (const [id, sink] of Object.entries(sinks)) {
    lists.set(`sink ${id}`, Array.isArray(sink) ? sink.map(toItem) : []);
    for (const [target, payloads] of Array.isArray(sink) ? [] : Object.entries(sink)) {
      lists.set(`sink ${id}, target ${target}`, payloads.map(toItem));
    }
  }
  for (const [id, payloads] of Object.entries(filtered)) {
    lists.set(`filtered out by ${id}`, payloads.map(toItem));
  }
  for (const [id, letters] of Object.entries(dead)) {
    lists.set(`dead letters of ${id}`, letters.map((it) => ({ ...toItem(it.payload), ...it })));
  }
  return lists;
}

/** An expected error can be any part of the message. */
function matches(expected: Item, actual: Item | undefined): boolean {
  return expected.key === actual?.key && (actual.error ?? "").includes(expected.error ?? "");
}

function findHunks(expected: readonly Item[], actual: readonly Item[]): Hunk[] {
  const parts = diffArrays([...expected], [...actual], {
    comparator: matches,
    maxEditLength: MAX_EDITS,
  });
  if (parts === undefined) {
    const at = Math.max(0, expected.findIndex((item, i) => !matches(item, actual[i])));
    return [{ at, missing: expected.slice(at), extra: actual.slice(at) }];
  }
  const hunks: Hunk[] = [];
  let [at, isOpen] = [0, false];
  for (const { added, removed, value } of parts) {
    if ((added || removed) && !isOpen) hunks.push({ at, missing: [], extra: [] });
    isOpen = added || removed;
    if (isOpen) hunks.at(-1)?.[added ? "extra" : "missing"].push(...value);
    if (!added) at += value.length;
  }
  return hunks;
}

function formatHunk({ at, missing, extra }: Hunk): string[] {
  if (missing.length !== extra.length) {
    return [...missing.map((it) => formatItem("-", it)), ...extra.map((it) => formatItem("+", it))];
  }
  return missing.flatMap((before, i) => {
    const after = extra[i] as Item;
    if (matches(before, after)) return [];
    const fields = changedFields(before.payload, after.payload, []).slice(0, SHOWN_FIELDS);
    return [
      formatItem("-", before),
      formatItem("+", after),
      ...fields.map((line) => `  record ${at + i + 1}, ${line}`),
    ];
  });
}

function formatItem(sign: string, { payload, error }: Item): string {
  return `${sign} ${formatValue(payload)}${error === undefined ? "" : `  error: ${error}`}`;
}

function changedFields(expected: unknown, actual: unknown, path: readonly string[]): string[] {
  if (canonicalText(expected) === canonicalText(actual)) return [];
  if (isObject(expected) && isObject(actual)) {
    const [before, after] = [new Map(Object.entries(expected)), new Map(Object.entries(actual))];
    return [...new Set([...before.keys(), ...after.keys()])]
      .flatMap((name) => changedFields(before.get(name), after.get(name), [...path, name]));
  }
  if (path.length === 0) return [];
  return [`${formatPath(path)}: expected ${formatValue(expected)}, got ${formatValue(actual)}`];
}

function formatValue(value: unknown): string {
  const text = JSON.stringify(value) ?? "no such field";
  return text.length > MAX_PAYLOAD ? `${text.slice(0, MAX_PAYLOAD)}…` : text;
}
