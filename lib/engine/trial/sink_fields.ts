import type { Stage } from "../../model/pipeline/mod.ts";
import { isJson, type StepRecord } from "../../model/record/mod.ts";
import { systemClock } from "../../base/system.ts";
import { MissingFields, StageNotices, writtenOptions } from "../../steps/mod.ts";
import { findStep } from "../catalog/mod.ts";

/** Finds the names in `columns`, `key`, `partitionBy` and `types` of a sink that no record has, as the sink would. */
export class SinkFields {
  readonly #paths: readonly string[];
  readonly #missing = new MissingFields();
  readonly #notices = new StageNotices(systemClock);

  constructor({ builtin, config }: Stage) {
    const kind = findStep("sink", builtin);
    const { columns, key, partitionBy, types } = kind === undefined
      ? {}
      : writtenOptions(kind, config);
    const lists = [columns, key, partitionBy].filter(Array.isArray);
    const names = [...lists.flat(), ...Object.keys(Object(types))];
    this.#paths = names.filter((name) => typeof name === "string");
  }

  get warnings(): readonly string[] {
    this.#missing.report(this.#notices);
    return this.#notices.warnings;
  }

  note(record: StepRecord): void {
    if (this.#paths.length === 0 || !isJson(record.text)) return;
    const payload: unknown = JSON.parse(record.text);
    for (const path of this.#paths) this.#missing.note(path, hasPath(payload, path), record);
  }
}

/** A name can contain a dot. The fields of a list are those of its items. */
function hasPath(value: unknown, path: string): boolean {
  if (Array.isArray(value)) return value.some((item) => hasPath(item, path));
  if (typeof value !== "object" || value === null) return false;
  return Object.entries(value).some(([name, inner]) =>
    name === path || (path.startsWith(`${name}.`) && hasPath(inner, path.slice(name.length + 1)))
  );
}
