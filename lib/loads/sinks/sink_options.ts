/** The options with which a sink writes one table: the key of that table, or `replace`. */

import { findStep, traceTables, withCurrentNames } from "../../engine/catalog/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { fromStageConfig, type InputTable, type Written } from "../../steps/mod.ts";
import { type LoadedSource, takesSourceKey } from "../job/loaded_source.ts";

/** The key of a table after the steps, by the id of each sink that has no key of its own. */
export type SinkKeys = Readonly<Record<string, readonly string[]>>;

/** The metadata of a dead letter that has the `SinkKeys` of its table. */
export const KEYS_STAMP = "load_keys";

export type LentKeys = {
  readonly keys: SinkKeys;
  /** Whether a step can give two rows one key. */
  readonly mayChange: boolean;
};

export const NO_KEYS: LentKeys = { keys: {}, mayChange: false };

export function lendKeys(
  { spec, stage, sinks, lendsKeys }: LoadedSource,
  input: InputTable,
): LentKeys {
  if (!lendsKeys || input.shape.key.length === 0) return NO_KEYS;
  const traced = traceTables(spec, stage.id, [input]);
  const keys: Record<string, readonly string[]> = {};
  let mayChange = false;
  for (const { id } of sinks.filter(takesSourceKey)) {
    const key = traced.get(id)?.[0]?.shape.key ?? [];
    keys[id] = key.length > 0 ? key : input.shape.key;
    mayChange ||= key.length === 0;
  }
  return { keys, mayChange };
}

/** Undefined if the options of the manifest apply. */
export function optionsFor(
  sink: Stage,
  key: readonly string[] | undefined,
  replaces: boolean,
): Written | undefined {
  const written = fromStageConfig(withCurrentNames(sink).config);
  if (replaces) return findStep("sink", sink.builtin)?.target?.toReplace?.(written);
  return key && takesSourceKey(sink) ? { ...written, key } : undefined;
}
