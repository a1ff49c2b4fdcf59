/** Moves the fields of nested objects to the top, for the transform `flatten` and for the option of sources. */
import { RECORD_LIMITS, STEP_LIMITS } from "../base/mod.ts";
import { type Entry, membersOf, quoteString, RecordError } from "../model/record/mod.ts";

export const DEFAULT_SEPARATOR = "_";

/** Gets each field of the result: its name, and the names that lead to it. Throws to refuse the name. */
export type OnField = (name: string, parents: readonly string[], key: string) => void;

export function isObject({ text, valueAt }: Entry): boolean {
  return text[valueAt] === "{";
}

/** Lists and empty objects stay as they are. Throws RecordError. */
export function flattenFields(
  fields: readonly Entry[],
  separator: string,
  onField: OnField,
): string {
  let flat = "";
  const add = (fields: readonly Entry[], prefix: string, parents: readonly string[]): void => {
    if (parents.length > STEP_LIMITS.flattenDepth) {
      throw new RecordError(
        `the payload is nested too deeply: the limit is ${STEP_LIMITS.flattenDepth} objects`,
      );
    }
    for (const field of fields) {
      const { key, text, valueAt } = field;
      const name = prefix + key;
      const nested = isObject(field) ? membersOf(text.slice(valueAt)) : undefined;
      if (nested?.length) {
        add(nested, name + separator, [...parents, key]);
        continue;
      }
      onField(name, parents, key);
      const member = parents.length === 0 ? text : `${quoteString(name)}:${text.slice(valueAt)}`;
      flat += (flat && ",") + member;
      // A long name is repeated for each field below it.
      if (flat.length <= RECORD_LIMITS.recordBytes) continue;
      throw new RecordError(`the result is larger than ${RECORD_LIMITS.recordBytes} bytes`);
    }
  };
  add(fields, "", []);
  return `{${flat}}`;
}
