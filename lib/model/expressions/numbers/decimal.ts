/** The exact numbers of expressions. */
import { Decimal as Library } from "decimal.js";

/** The library rounds each result to its precision, and no result reaches this one. */
const Exact = Library.clone({ precision: 1e9, rounding: Library.ROUND_HALF_UP });

/** An operation cannot pause. PostgreSQL has at most 131,072 digits before the point, and 16,383 after it. */
export const MAX_DIGITS = 150_000;
/** Doubles tell all numbers of so many digits apart. */
export const SMALL_DIGITS = 15;
export const SMALL_LIMIT: number = 10 ** SMALL_DIGITS;
/** The powers of ten that a double holds exactly. */
export const POWERS: readonly number[] = Array.from({ length: 23 }, (_, i) => Number(`1e${i}`));

/** Below the range of the library, which reads a number beyond it as 0 or Infinity. */
const MAX_EXPONENT = 1e15;
/** A longer whole number has an exponent in its shortest form. */
const MAX_PLAIN_DIGITS = 1_000;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;

/** A number and its scale, as in PostgreSQL's `numeric`. A small one needs no library. */
export class Decimal {
  #exact: Library | undefined;
  #plain: string | undefined;
  #shortest: string | undefined;

  /**
   * `units` is the number times 10^scale, or NaN if the number is not small. `scale` counts the digits after
   * the point. `written` is its JSON in a payload.
   */
  private constructor(readonly units: number, readonly scale: number, readonly written?: string) {}

  /** Undefined unless the number is small. */
  static ofUnits(units: number, scale: number): Decimal | undefined {
    const isSmall = Math.abs(units) < SMALL_LIMIT && scale < POWERS.length;
    return isSmall ? new Decimal(units, scale) : undefined;
  }

  /** `exact` has at most `scale` digits after the point. */
  static ofExact(exact: Library, scale: number): Decimal {
    const decimal = new Decimal(NaN, scale);
    decimal.#exact = exact.constructor === Exact ? exact : new Exact(exact);
    return decimal;
  }

  /** A `number` is finite, and has the value of its shortest text. */
  static of(value: number | bigint | Decimal): Decimal {
    if (value instanceof Decimal) return value;
    const number = Number(value);
    for (let scale = 0; scale <= SMALL_DIGITS; scale++) {
      const power = POWERS[scale] as number;
      const units = Math.round(number * power);
      if (Math.abs(units) >= SMALL_LIMIT) break;
      if (units / power === number) return new Decimal(units, scale);
    }
    return Decimal.parse(String(value));
  }

  /** `text` is a number of JSON, or a literal. */
  static parse(text: string): Decimal {
    const isNegative = text.charCodeAt(0) === MINUS;
    let units = 0;
    let point = -1;
    for (let at = isNegative ? 1 : 0; at < text.length; at++) {
      const unit = text.charCodeAt(at);
      if (unit === POINT) point = at;
      else if (unit > ZERO + 9 || units >= SMALL_LIMIT) {
        return new Decimal(NaN, scaleOf(text), text);
      } else units = units * 10 + (unit - ZERO);
    }
    const scale = point < 0 ? 0 : text.length - point - 1;
    const isSmall = units < SMALL_LIMIT && scale < POWERS.length;
    return new Decimal(!isSmall ? NaN : isNegative ? -units : units, scale, text);
  }

  /** A literal has the value that `parse` reads, and its JSON has no exponent unless it needs one. */
  static ofLiteral(text: string): Decimal {
    const decimal = Decimal.parse(text);
    return Decimal.parse(decimal.digits > MAX_PLAIN_DIGITS ? decimal.shortest : String(decimal));
  }

  get isSmall(): boolean {
    return !Number.isNaN(this.units);
  }

  /** Throws RangeError for a number above the limits. */
  get exact(): Library {
    if (this.#exact !== undefined) return this.#exact;
    if (this.isSmall) return this.#exact = new Exact(String(this));
    const text = this.written as string;
    // The sign and the point are no digits.
    if (text.length > MAX_DIGITS) checkDigits(text.replace(/^-|\./g, "").length);
    if (Math.abs(exponentOf(text)) > MAX_EXPONENT) {
      throw new RangeError(`a number has an exponent beyond the limit of ±${MAX_EXPONENT}`);
    }
    return this.#exact = new Exact(text);
  }

  /** The digits of its text without an exponent. */
  get digits(): number {
    return Math.max(this.exact.e + 1, 1) + this.scale;
  }

  get isWhole(): boolean {
    return this.isSmall ? Number.isInteger(this.valueOf()) : this.exact.isInteger();
  }

  get sign(): number {
    return this.isSmall ? Math.sign(this.units) + 0 : this.exact.comparedTo(0);
  }

  /** The same text for equal numbers, as JavaScript writes it. A whole number has all its digits. */
  get shortest(): string {
    if (this.isSmall) return JSON.stringify(this.valueOf());
    const { exact } = this;
    const isPlain = exact.e > 0 && exact.e < MAX_PLAIN_DIGITS;
    return this.#shortest ??= isPlain ? exact.toFixed() : exact.toString();
  }

  negated(): Decimal {
    if (this.isSmall) return new Decimal(-this.units, this.scale);
    const { scale, exact } = this;
    return this.digits > MAX_DIGITS
      ? Decimal.parse(exact.negated().toString())
      : Decimal.ofExact(exact.negated(), scale);
  }

  /** Negative if this number is less. */
  compare(other: Decimal): number {
    return this.isSmall && other.isSmall
      ? this.valueOf() - other.valueOf()
      : this.exact.comparedTo(other.exact);
  }

  /** The nearest double. */
  valueOf(): number {
    return this.isSmall ? this.units / (POWERS[this.scale] as number) : this.exact.toNumber();
  }

  /** With all digits of its scale, and without an exponent. Throws RangeError above the limit. */
  toString(): string {
    const { units, scale } = this;
    if (!this.isSmall) {
      checkDigits(this.digits);
      return this.#plain ??= this.exact.toFixed(scale);
    }
    // `String` would put the text into a cache in the old generation.
    return scale === 0 ? JSON.stringify(units) : this.valueOf().toFixed(scale);
  }
}

export function checkDigits(count: number): void {
  if (count <= MAX_DIGITS) return;
  throw new RangeError(`a number has ${count} digits; the limit for expressions is ${MAX_DIGITS}`);
}

function exponentOf(text: string): number {
  const at = text.search(/e/i);
  return at < 0 ? 0 : Number(text.slice(at + 1));
}

function scaleOf(text: string): number {
  const fraction = /\.(\d*)/.exec(text)?.[1] ?? "";
  return Math.max(0, fraction.length - exponentOf(text));
}
