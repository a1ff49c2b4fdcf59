import { closestMatch, didYouMean } from "../base/config/mod.ts";
import { RecordError, type StepRecord } from "../model/record/mod.ts";
import { isMisspelling } from "./similar_names.ts";
import type { StepStatus } from "./step.ts";

/** Records that are searched for a similar field, and how much of each. */
const [SAMPLES, SAMPLE_BYTES, SAMPLE_VALUES] = [20, 256 * 1024, 1_000];

type Missing = {
  hint: string | undefined;
  sampleCount: number;
  isReported: boolean;
};

/** Warns of the fields that a step names and that no record has had. */
export class MissingFields {
  readonly #seen = new Set<string>();
  readonly #missing = new Map<string, Missing>();

  /** Says whether `record` has the field. */
  note(path: string, isFound: boolean, record: StepRecord): void {
    if (this.#seen.has(path)) return;
    if (isFound) return void this.#seen.add(path);
    const missing = this.#missing.get(path) ??
      { hint: undefined, sampleCount: 0, isReported: false };
    this.#missing.set(path, missing);
    if (missing.hint !== undefined || missing.sampleCount++ >= SAMPLES) return;
    missing.hint = similarPath(path, record);
    if (missing.hint !== undefined) missing.isReported = false;
  }

  /**
   * Notes the field for a step that keeps only those in `named`. Throws RecordError if no record has had the field, and
   * this one would lose the value that it was meant for.
   */
  noteKept(path: string, isFound: boolean, record: StepRecord, named: readonly string[]): void {
    this.note(path, isFound, record);
    const hint = this.#seen.has(path) ? undefined : this.#missing.get(path)?.hint;
    if (hint === undefined || named.includes(hint) || !isTypoOf(path, hint)) return;
    if (!record.text.includes(`"${hint.slice(hint.lastIndexOf(".") + 1)}"`)) return;
    throw new RecordError(
      `the field ${path} was in no record so far, and this one has ${hint}; correct the name, ` +
        `or drop ${hint} with a remove step`,
    );
  }

  /** After a batch, so that an optional field causes no warning at its first record. */
  report(status: StepStatus): void {
    for (const [path, missing] of this.#missing) {
      const key = `field ${path}`;
      if (this.#seen.has(path)) {
        this.#missing.delete(path);
        status.report({ kind: "warning", key, text: undefined });
      } else if (!missing.isReported) {
        missing.isReported = true;
        const hint = didYouMean(missing.hint) || "; check its name";
        status.report({
          kind: "warning",
          code: "field_missing",
          key,
          text: `the field ${path} was in no record so far${hint}`,
          isProvisional: true,
        });
      }
    }
  }
}

/** Names that differ only in their digits are fields of a series, such as `line1` and `line2`. */
function isTypoOf(path: string, other: string): boolean {
  const [letters, otherLetters] = [path, other].map((it) => it.replaceAll(/\d/g, ""));
  const hasSameDepth = path.split(".").length === other.split(".").length;
  return hasSameDepth && letters !== otherLetters && isMisspelling(path, other);
}

/** One that is spelled nearly the same, or has the same name at another depth. */
function similarPath(path: string, record: StepRecord): string | undefined {
  if (record.payload.length > SAMPLE_BYTES) return undefined;
  const paths = pathsIn(record.text);
  const nameOf = (one: string) => one.slice(one.lastIndexOf(".") + 1).toLowerCase();
  const match = paths.find((one) => one.toLowerCase() === path.toLowerCase()) ??
    paths.find((one) => nameOf(one) === nameOf(path)) ??
    closestMatch(path, paths.filter((one) => !path.startsWith(`${one}.`)));
  // The step itself may have renamed or removed it.
  if (match === undefined || match === path) return undefined;
  return /^[\w.-]+$/.test(match) ? match : JSON.stringify(match);
}

/** The shallow ones first. */
function pathsIn(text: string): string[] {
  const values: { readonly path: string; readonly value: unknown }[] = [];
  try {
    values.push({ path: "", value: JSON.parse(text) });
  } catch {
    return [];
  }
  for (const { path, value } of values) {
    if (typeof value !== "object" || value === null) continue;
    const entries = Array.isArray(value) ? [["", value[0]] as const] : Object.entries(value);
    for (const [name, item] of entries.slice(0, SAMPLE_VALUES - values.length)) {
      values.push({ path: path && name ? `${path}.${name}` : path || name, value: item });
    }
  }
  return [...new Set(values.map(({ path }) => path))].filter((path) => path !== "");
}
