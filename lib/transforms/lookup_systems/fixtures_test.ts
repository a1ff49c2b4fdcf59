import assert from "node:assert/strict";
import { LOOKUP } from "../../connectors/mod.ts";
import { type OpenStep, openStep } from "../../engine/catalog/open_step.ts";
import { RecordList } from "../../model/record/mod.ts";
import { typeName } from "../../model/values/mod.ts";
import { call, record, testContext } from "../../steps/fixtures_test.ts";
import { checkOptions, validateOptions } from "../../steps/options/parse_options.ts";
import type { StageNotices } from "../../steps/stage_notices.ts";

export type TestLookup = AsyncDisposable & {
  readonly step: OpenStep;
  readonly notices: StageNotices;
  /** Sends a record `{"k": KEY}` for each JSON text. Returns the JSON of each answer, or the error. */
  ask(...keys: string[]): Promise<string[]>;
  /** Returns the types that the answer for a key has, as `name: type`. */
  typesOf(key: string): Promise<string[]>;
};

/** Opens a lookup whose misses are null. With `column`, the key is the field `k`. */
export function openLookup(
  given: Readonly<Record<string, unknown>>,
  settings: Parameters<typeof testContext>[0] = {},
): TestLookup {
  const key = "column" in given ? { key: "record.json.k" } : {};
  const options = { ...key, into: "row", missing: null, ...given };
  assert.deepEqual([...validateOptions(LOOKUP, options), ...checkOptions(LOOKUP, options)], []);
  const context = testContext(settings);
  const step = openStep(LOOKUP, options, context);
  return {
    step,
    notices: context.status as StageNotices,
    async ask(...keys) {
      const results = await call(step, keys.map((it) => record(`{"k":${it}}`)));
      return results.map((text, i) => {
        const start = `{"k":${keys[i]},"row":`;
        return text.startsWith(start) ? text.slice(start.length, -1) : text;
      });
    },
    async typesOf(key) {
      const records = RecordList.of([record(`{"k":${key}}`)]);
      const [result] = await step.call(records, new AbortController().signal);
      const type = result?.kind === "outputs"
        ? result.records[0]?.shape?.fields[0]?.type
        : undefined;
      assert(type?.kind === "object");
      return type.fields.map((it) => `${it.name}: ${typeName(it.type)}`);
    },
    [Symbol.asyncDispose]: () => step.close(),
  };
}

/** Returns the field `n` of the row that each key finds, or null. */
export async function findNumbers(
  given: Readonly<Record<string, unknown>>,
  keys: readonly string[],
  settings: Parameters<typeof testContext>[0] = {},
): Promise<unknown[]> {
  await using lookup = openLookup(given, settings);
  return (await lookup.ask(...keys)).map((it) =>
    /^(\{|null$)/.test(it) ? JSON.parse(it)?.n ?? null : it
  );
}

/** Keys that would change a statement if they were not values. Each is a JSON text. */
export const HOSTILE_KEYS: readonly string[] = [
  "' or '1'='1",
  "'); drop table t; --",
  '"}',
  "\\",
  "\\' or 1=1 #",
  "a,b",
  "NULL",
  "$1",
  "?",
  "%",
  "",
].map((it) => JSON.stringify(it));
