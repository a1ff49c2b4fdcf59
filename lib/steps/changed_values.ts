/** Counts the values that a step has changed or left unparsed. A sink changes none without a warning. */
import type { Message, Warning } from "../base/mod.ts";
import {
  cachedByShape,
  type Field,
  quoteString,
  RecordError,
  type Shape,
} from "../model/record/mod.ts";
import type { StepStatus } from "./step.ts";

const SHOWN_CHARS = 60;

export type ChangeCode = "text_unparsed" | "type_doubtful";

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

const lossesIn = cachedByShape(({ fields }) => fields.filter((it) => lossOf(it) !== undefined));

const literalsIn = cachedByShape((shape): ReadonlyMap<string, string> | undefined => {
  const entries = lossesIn(shape).map(({ name, literal = "" }) =>
    [name, quoteString(literal.trim())] as const
  );
  return entries.length === 0 ? undefined : new Map(entries);
});

/** For a format with cells of text: the values that the payload lacks, as JSON strings by field. */
export function literalsOf(shape: Shape | undefined): ReadonlyMap<string, string> | undefined {
  return shape && literalsIn(shape);
}

/** For a format whose lists start at the first item. Throws RecordError. `target`: such as `Parquet`. */
export function refuseArrayBounds(shape: Shape | undefined, target: string): void {
  const field = shape && lossesIn(shape).find((it) => lossOf(it)?.kind === "bounds");
  if (field === undefined) return;
  throw new RecordError(
    `column ${JSON.stringify(field.name)} is ${shortValue(field.literal ?? "")}, and ${target} ` +
      "has no array bounds; read it as text with a query",
  );
}

/** For a message. */
export function shortValue(json: string): string {
  return json.length > SHOWN_CHARS ? `${json.slice(0, SHOWN_CHARS).toWellFormed()}…` : json;
}
