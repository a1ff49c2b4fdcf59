/** Numbers that arrive as text, as all values of a CSV file do. */

export const PARSE_HINT = "convert the text with an earlier step `parse: { FIELD: number }`";

/** Also `1,5` and `12 kg`. Other text is rightly different from every number. */
const STARTS_AS_NUMBER = /^\s*[-+]?[.,]?\d/;
const NUMBER = /^-?\d+(\.\d+)?$/;
const BOOLEAN = /^(true|false)$/i;

/** Sees the operands of the running evaluation, the left one of each operator first. */
export class OperandCheck {
  readonly #left = new Map<bigint, unknown>();
  /** An operator has treated two numbers as text. */
  hasUsedText = false;

  /** `id` identifies the operator within its expression. */
  left<T>(value: T, id: bigint): T {
    this.#left.set(id, value);
    return value;
  }

  /** For `==`, `!=` and `in`. CEL says that `"5"` differs from 5, which would drop every record. */
  compared<T>(right: T, id: bigint, isSearch: boolean): T {
    const left = this.#take(id);
    const others: readonly unknown[] = !isSearch ? [right] : Array.isArray(right) ? right : [];
    let error: string | undefined;
    for (const other of others) {
      // A list can have both kinds.
      const mismatch = mismatchOf(left, other) ?? mismatchOf(other, left);
      if (mismatch === undefined) return right;
      error ??= mismatch;
    }
    if (error !== undefined) throw new RangeError(error);
    return right;
  }

  /** For `+`, `<` and the like between two fields, which are also right for text. */
  combined<T>(right: T, id: bigint): T {
    const left = this.#take(id);
    if (typeof left !== "string" || typeof right !== "string") return right;
    this.hasUsedText ||= NUMBER.test(left) && NUMBER.test(right);
    return right;
  }

  #take(id: bigint): unknown {
    const left = this.#left.get(id);
    this.#left.set(id, undefined);
    return left;
  }
}

function mismatchOf(text: unknown, other: unknown): string | undefined {
  if (typeof text !== "string") return undefined;
  if (typeof other === "boolean" && BOOLEAN.test(text)) {
    return `text is compared with a bool; ${PARSE_HINT.replace("number", "boolean")}`;
  }
  const isNumber = typeof other === "number" || typeof other === "bigint";
  if (!isNumber || !STARTS_AS_NUMBER.test(text)) return undefined;
  return `text is compared with a number; ${PARSE_HINT}`;
}
