import { Optional } from "@marcbachmann/cel-js";
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { isObject } from "./cel_values.ts";
import { Decimal } from "./numbers/decimal.ts";
import { type EvaluationContext, UNITS_PER_STEP } from "./record.ts";
import { COST_LIMIT, CostLimitError, type Regex } from "./regex.ts";

/** The strings in an expression. Those that are patterns are compiled. */
export type Literals = ReadonlyMap<string, Regex | undefined>;

/**
 * Counts the steps of the running evaluation and stops it at the limit. CEL expressions terminate,
 * but nested comprehensions or repeated string concatenation could take years.
 */
class CostMeter {
  #limit = 0;
  #remaining = 0;
  #literals: Literals = new Map();
  #context: EvaluationContext | undefined;
  /** An operator has treated two numbers as text. */
  hasUsedText = false;

  start(context: EvaluationContext, literals: Literals): void {
    this.#limit = this.#remaining = Math.min(
      context.remainingSteps,
      PIPELINE_LIMITS.expressionSteps,
    );
    this.#literals = literals;
    this.#context = context;
    this.hasUsedText = false;
  }

  /** Charges the context, and lets go of its record. */
  stop(): void {
    this.#context?.consumeSteps(this.#limit - Math.max(0, this.#remaining));
    this.#context = undefined;
  }

  get context(): EvaluationContext {
    if (this.#context === undefined) throw new Error("no evaluation is running");
    return this.#context;
  }

  isLiteral(text: string): boolean {
    return this.#literals.has(text);
  }

  findPattern(pattern: string): Regex | undefined {
    return this.#literals.get(pattern);
  }

  /** Throws CostLimitError when the limit is exceeded, and on every later call. */
  charge(steps: number): void {
    this.#remaining -= steps;
    if (this.#remaining < 0) throw new CostLimitError(COST_LIMIT);
  }

  /** For operations that may read all of `value`, including nested values. */
  chargeDeep<T>(value: T): T {
    this.#chargeUnits(value);
    if (typeof value !== "object" || value instanceof Decimal) return value;
    const children = childrenOf(value);
    if (children === undefined) return value;
    // Charge before copying, so that a huge map is not copied.
    this.charge(children.size);
    for (const child of children.values()) this.chargeDeep(child);
    return value;
  }

  /** For operations that read only the top level of `value`, such as `size`. */
  chargeFlat<T>(value: T): T {
    this.#chargeUnits(value);
    if (isObject(value)) this.charge(Object.keys(value).length);
    return value;
  }

  /** For `in`, which compares list items but looks up map keys. */
  chargeSearch<T>(value: T): T {
    return Array.isArray(value) ? this.chargeDeep(value) : this.chargeFlat(value);
  }

  /** For a comprehension that evaluates `nodeCount` nodes for each item of `value`. */
  chargeItems<T>(value: T, nodeCount: number): T {
    this.charge(1);
    const children = childrenOf(value);
    if (children !== undefined) {
      this.charge(children.size * nodeCount * PIPELINE_LIMITS.stepsPerNode);
    }
    return value;
  }

  #chargeUnits(value: unknown): void {
    this.charge(1 + unitsOf(value) / UNITS_PER_STEP);
  }
}

/** Reused by all evaluations, which are synchronous. */
export const METER: CostMeter = new CostMeter();

function unitsOf(value: unknown): number {
  if (typeof value === "string" || value instanceof Uint8Array) return value.length;
  if (!(value instanceof Decimal) || value.isSmall) return 0;
  return value.written?.length ?? value.digits;
}

type Children = { readonly size: number; values(): Iterable<unknown> };

function childrenOf(value: unknown): Children | undefined {
  if (Array.isArray(value)) return { size: value.length, values: () => value };
  if (value instanceof Map) {
    return { size: value.size, values: () => [...value.keys(), ...value.values()] };
  }
  if (value instanceof Optional) return { size: 1, values: () => [value.orValue(null)] };
  if (!isObject(value)) return undefined;
  const keys = Object.keys(value);
  return { size: keys.length, values: () => [...keys, ...Object.values(value)] };
}
