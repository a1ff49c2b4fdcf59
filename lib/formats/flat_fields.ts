/** Moves the fields of nested objects to the top, for the transform `flatten` and for the option of sources. */
import { RECORD_LIMITS, STEP_LIMITS, type Work } from "../base/mod.ts";
import { type Entry, membersYielding, quoteString, RecordError } from "../model/record/mod.ts";

export const DEFAULT_SEPARATOR = "_";

/** Gets each field of the result: its name, and the names that lead to it. Throws to refuse the name. */
export type OnField = (name: string, parents: readonly string[], key: string) => void;

export function isObject({ text, valueAt }: Entry): boolean {
  return text[valueAt] === "{";
}

/** An object whose fields are being moved. */
type Level = {
  readonly fields: readonly Entry[];
  readonly prefix: string;
  readonly parents: readonly string[];
  next: number;
};

const FIELDS_PER_YIELD = 256;

/** Lists and empty objects stay as they are. Throws RecordError. */
export function* flattenFields(
  fields: readonly Entry[],
  separator: string,
  onField: OnField,
): Work<string> {
  const levels: Level[] = [{ fields, prefix: "", parents: [], next: 0 }];
  let flat = "";
  for (let count = 1; levels.length > 0; count++) {
    if (count % FIELDS_PER_YIELD === 0) yield;
    const level = levels[levels.length - 1] as Level;
    const field = level.fields[level.next++];
    if (field === undefined) {
      levels.pop();
      continue;
    }
    const { prefix, parents } = level;
    const { key, text, valueAt } = field;
    const name = prefix + key;
    const nested = isObject(field) ? yield* membersYielding(text.slice(valueAt)) : undefined;
    if (nested?.length) {
      checkDepth(levels.length);
      levels.push({
        fields: nested,
        prefix: name + separator,
        parents: [...parents, key],
        next: 0,
      });
      continue;
    }
    onField(name, parents, key);
    const member = parents.length === 0 ? text : `${quoteString(name)}:${text.slice(valueAt)}`;
    flat += (flat && ",") + member;
    // A long name is repeated for each field below it.
    if (flat.length <= RECORD_LIMITS.recordBytes) continue;
    throw new RecordError(`the result is larger than ${RECORD_LIMITS.recordBytes} bytes`);
  }
  return `{${flat}}`;
}

function checkDepth(depth: number): void {
  if (depth <= STEP_LIMITS.flattenDepth) return;
  throw new RecordError(
    `the payload is nested too deeply: the limit is ${STEP_LIMITS.flattenDepth} objects`,
  );
}
