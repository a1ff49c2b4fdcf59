/** Counts the values that a step has changed or left unparsed. A sink changes none without a warning. */
import type { Message, Warning } from "../base/mod.ts";
import { cachedByShape, type Field, type Shape } from "../model/record/mod.ts";
import { MissingFields } from "./missing_fields.ts";
import type { StepStatus } from "./step.ts";

const SHOWN_CHARS = 60;

export type ChangeCode = "values_changed" | "values_adapted" | "text_unparsed";

export class ChangedValues {
  readonly #counts = new Map<string, Warning & { count: number }>();

  /** `describe` is called for the first value of a key. Its result follows "3 values were". */
  note(
    code: ChangeCode,
    key: string,
    describe: () => string,
    options?: Message["options"],
  ): void {
    const known = this.#counts.get(key);
    if (known !== undefined) return void known.count++;
    this.#counts.set(key, { code, text: describe(), options, count: 1 });
  }

  /** Call it once the values are written. */
  report(status: StepStatus): void {
    for (const [key, change] of this.#counts) {
      status.report({ kind: "count", key, unit: "value", ...change });
    }
    this.#counts.clear();
  }
}

/** What a format notices while it writes records. */
export class OutputNotices extends MissingFields {
  readonly changed: ChangedValues = new ChangedValues();
  #lastShape: Shape | undefined;
  #losses: readonly Loss[] = [];

  /** Call it for each record that is written. `columns`: the fields that are; all by default. */
  noteLosses(shape: Shape | undefined, columns?: ReadonlyMap<string, unknown>): void {
    if (shape !== this.#lastShape) this.#losses = shape === undefined ? [] : lossesIn(shape);
    this.#lastShape = shape;
    for (const { name, change, remedy } of this.#losses) {
      if (columns?.has(name) === false) continue;
      const place = `${change} in column ${JSON.stringify(name)}`;
      this.changed.note("values_changed", place, () => `${place}; ${remedy}`);
    }
  }

  override report(status: StepStatus): void {
    super.report(status);
    this.changed.report(status);
  }
}

/** What the value of a record lacks in JSON, and only its `literal` has. */
export type Loss = {
  readonly kind: "null" | "bounds";
  readonly name: string;
  readonly change: string;
  readonly remedy: string;
};

export function lossOf({ name, type, literal }: Field): Loss | undefined {
  if (literal === undefined) return undefined;
  const remedy = "to keep them, read that column as text with a query";
  if (type.kind === "json" && literal.trim() === "null") {
    return { kind: "null", name, change: "changed from JSON null to no value", remedy };
  }
  if (type.kind !== "list" || literal[0] !== "[") return undefined;
  return { kind: "bounds", name, change: "stored without their array bounds", remedy };
}

const lossesIn = cachedByShape(({ fields }) => fields.flatMap((field) => lossOf(field) ?? []));

/** For a message. */
export function shortValue(json: string): string {
  return json.length > SHOWN_CHARS ? `${json.slice(0, SHOWN_CHARS).toWellFormed()}…` : json;
}
