/** Hides the values of a record that has failed before a step that hides data, wherever they are shown. */
import { tryParseJson } from "../../base/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import {
  type Field,
  joinRow,
  JsonObject,
  type Shape,
  SOURCE_ERROR,
} from "../../model/record/mod.ts";
import { isSimilarName, type Notice, STARS, withoutQuoted } from "../../steps/mod.ts";
import { hidingFrom, type HidingStage, nextOf } from "./hiding_stages.ts";
import { findStep } from "./steps.ts";
import { reshapeOf } from "./trace_tables.ts";

export type FailedRecord = {
  readonly payload: Uint8Array;
  readonly metadata: ReadonlyMap<string, string>;
};

export type Concealed = {
  /** JSON with stars in place of the hidden values. */
  readonly payload: string;
  /** Removes those values from the reason of the failure. */
  readonly redact: (reason: string) => string;
};

/** A larger payload is hidden whole, which needs no parsing. */
const PARSED_BYTES = 64 * 1024;
const WORD = /[\p{L}\p{N}]+/gu;
/** A shorter word outside quotes is more likely one of the sentence. */
const LONG_WORD_CHARS = 4;
const QUOTED_OR_WORD =
  /"(?:[^"\\]|\\.)*"|'[^']*'|[\p{L}\p{N}](?:[\p{L}\p{N}@._+-]*[\p{L}\p{N}])?/gu;
/** The start of a source's error, such as `in.csv:3: `. */
const PLACE = /^\S+:\d+: /;

/** Returns undefined if no step at or behind the stage hides data. */
export function conceal(
  spec: PipelineSpec,
  stageId: string,
  record: FailedRecord,
): Concealed | undefined {
  if (hidingFrom(spec, stageId).length === 0) return undefined;
  const text = new TextDecoder().decode(record.payload);
  // In a row that the source could not read, a value can be in the wrong column.
  const isReadable = record.payload.length <= PARSED_BYTES && !record.metadata.has(SOURCE_ERROR);
  const object = isReadable ? JsonObject.parse(text) : undefined;
  if (object === undefined) {
    return { payload: `"${STARS}"`, redact: (reason) => redact(reason, text, []) };
  }
  const { names, values, row } = object;
  const shown = findShown(spec, stageId, names, record.metadata);
  const isShown = (i: number): boolean => shown.has(i) && !/^[[{]/.test(values[i] ?? "");
  const hidden = values.filter((_, i) => !isShown(i))
    .map((json) => `${json} ${json.startsWith('"') ? tryParseJson(json) : ""}`);
  // A hiding step names only fields. The conditions behind it can quote any value.
  const isOwnReason = hidingFrom(spec, stageId).some(({ stage }) => stage.id === stageId) &&
    !hasConditions(spec, stageId);
  const starred = values.map((json, i) => isShown(i) ? json : `"${STARS}"`);
  return {
    payload: joinRow({ layout: row.layout, values: starred }),
    redact: (reason) => isOwnReason ? reason : redact(reason, hidden.join(" "), names),
  };
}

/** A warning about a column that a later step hides can quote one of its values as an example. */
export function concealNotice(spec: PipelineSpec, stageId: string, notice: Notice): Notice {
  if (notice.text === undefined || (notice.kind !== "warning" && notice.kind !== "count")) {
    return notice;
  }
  const later = hidingFrom(spec, stageId).filter(({ stage }) => stage.id !== stageId);
  const names = lastNamesOf(later).map((name) => name.toLowerCase());
  const lowerCase = notice.text.toLowerCase();
  if (!names.some((name) => containsWord(lowerCase, name))) return notice;
  const text = withoutQuoted(notice.text, names);
  // The options of a remedy can have the value too.
  return text === notice.text ? notice : { ...notice, text, options: [] };
}

function hasConditions({ stages, edges }: PipelineSpec, stageId: string): boolean {
  return edges.some((it) => it.fromStage === stageId && it.condition !== undefined) ||
    stages.some((it) => it.id === stageId && it.routingRules.length > 0);
}

function lastNamesOf(hiding: readonly HidingStage[]): string[] {
  return hiding.flatMap(({ names }) => [...names.fields, ...names.columns])
    .map((path) => path.slice(path.lastIndexOf(".") + 1));
}

/** Returns the indexes of the fields that would have passed every hiding step unchanged. */
function findShown(
  spec: PipelineSpec,
  stageId: string,
  names: readonly string[],
  metadata: FailedRecord["metadata"],
): Set<number> {
  const hiding = hidingFrom(spec, stageId);
  // A hiding step refuses a record when it cannot tell which field to hide.
  if (hiding.some((it) => it.stage.id === stageId || it.names.hasReference)) return new Set();
  const hiddenNames = lastNamesOf(hiding);
  const shown = new Set(names.keys());
  const trace = (stage: Stage, given: Shape): void => {
    if (hidingFrom(spec, stage.id).length === 0) return;
    const shape = reshapeOf(stage)?.(given, metadata) ?? (keepsFields(stage) ? given : undefined);
    const kept = shape?.fields.filter(({ name }) =>
      !hiddenNames.some((hidden) => isSimilarName(hidden, name))
    );
    for (const id of shown) if (!kept?.some((it) => it.id === id)) shown.delete(id);
    if (shape !== undefined) nextOf(spec, stage).forEach((next) => trace(next, shape));
  };
  const fields = names.map((name, id): Field => {
    return { name, id, type: { kind: "json" }, isNullable: true };
  });
  trace(spec.stages.find(({ id }) => id === stageId) as Stage, { fields, key: [] });
  return shown;
}

function keepsFields({ stageType, builtin }: Stage): boolean {
  const { keys, rows } = findStep("transform", builtin) ?? {};
  return stageType === "source" || Boolean(keys ?? rows?.keepsTables);
}

/** An error can quote a value in part, or in another letter case. `names` are those of fields, which stay. */
function redact(reason: string, hiddenText: string, names: readonly string[]): string {
  const hidden = hiddenText.toLowerCase();
  const [place = ""] = PLACE.exec(reason) ?? [];
  return place + reason.slice(place.length).replaceAll(QUOTED_OR_WORD, (token) => {
    const isQuoted = /^["']/.test(token);
    if (names.includes(isQuoted ? token.slice(1, -1) : token)) return token;
    const words = token.toLowerCase().match(WORD) ?? [];
    const isValue = isQuoted
      ? words.some((word) => hidden.includes(word))
      : isHiddenWord(hidden, token.toLowerCase());
    return !isValue ? token : isQuoted ? `"${STARS}"` : STARS;
  });
}

/** Digits count within a longer number too. */
function isHiddenWord(hidden: string, token: string): boolean {
  const isLong = token.length >= LONG_WORD_CHARS;
  if (isLong && /[\d@]/.test(token)) return hidden.includes(token);
  if (!isLong && !/\d{3}/.test(token) && !hidden.includes(`"${token}"`)) return false;
  return containsWord(hidden, token);
}

function containsWord(text: string, word: string): boolean {
  return new RegExp(`(?<![\\p{L}\\p{N}])${RegExp.escape(word)}(?![\\p{L}\\p{N}])`, "u").test(text);
}
