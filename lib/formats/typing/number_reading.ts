import type { CellNotation, FieldType } from "../../model/record/mod.ts";
import { parseInteger } from "../../model/values/mod.ts";
import { literalPattern, type Reading, type ToJson } from "./reading.ts";

export type DecimalMark = "." | ",";

/** What Parquet's readers and all databases hold exactly. */
const MAX_DIGITS = 38;
const MAX_SCALE = 30;
/** Leaves room for later values, and still has 64 bits. */
const SHORT_DIGITS = 18;
const DOUBLE_DIGITS = 15;
const ADDRESS = /^(?:(?:25[0-5]|2[0-4]\d|1?\d\d?)(?:\.|$)){4}$/;

const syntaxOf = (mark: string, separator: string): RegExp =>
  new RegExp(
    String.raw`^(-?)(0|[1-9]\d*|[1-9]\d{0,2}([${separator} \xa0\u202f'’])\d{3}(?:\3\d{3})*|` +
      String.raw`(?=[${mark}]))(?:[${mark}](\d+))?([eE][+-]?\d{1,3})?$`,
  );
const SYNTAX = { ".": syntaxOf(".", ","), ",": syntaxOf(",", ".") };

/** Numbers with one decimal mark. A leading zero or plus belongs to a code, which is no number. */
export class NumberReading implements Reading {
  readonly family = "number";
  #wholeDigits = 1;
  #scale = 0;
  #exceedsInt64 = false;
  #hasExponent = false;
  #hasSignedExponent = false;
  /** Of thousands. */
  readonly #separators = new Set<string>();

  /** `isCertain`: the values are known to be numbers, as those of JSON are. */
  constructor(readonly mark: DecimalMark, private readonly isCertain = false) {}

  get hasFraction(): boolean {
    return this.#scale > 0;
  }

  get hasSeparators(): boolean {
    return this.#separators.size > 0;
  }

  toJson(text: string): string | undefined {
    const match = this.#match(text);
    if (match === null) return undefined;
    const [, sign, whole = "", separator, fraction, exponent = ""] = match;
    const digits = separator === undefined ? whole : whole.replaceAll(separator, "");
    return `${sign}${digits || "0"}${fraction === undefined ? "" : `.${fraction}`}${exponent}`;
  }

  add(text: string): boolean {
    const match = this.#match(text);
    if (match === null) return false;
    const [, sign, whole = "", separator, fraction = "", exponent] = match;
    const digits = separator === undefined ? whole : whole.replaceAll(separator, "");
    if (separator !== undefined) this.#separators.add(separator);
    this.#wholeDigits = Math.max(this.#wholeDigits, digits.length);
    this.#scale = Math.max(this.#scale, fraction.length);
    this.#exceedsInt64 ||= digits.length > SHORT_DIGITS &&
      parseInteger(sign + digits, 64, true) === undefined;
    if (exponent === undefined) return true;
    this.#hasExponent = true;
    this.#hasSignedExponent ||= /[+-]/.test(exponent);
    return true;
  }

  get type(): FieldType | undefined {
    const scale = this.#scale;
    const digits = this.#wholeDigits + scale;
    // Among whole numbers, `1E5` and `123 456 789` are codes.
    const mayBeCode = this.#separators.has(" ") || (this.#hasExponent && !this.#hasSignedExponent);
    if (mayBeCode && scale === 0 && !this.isCertain) return undefined;
    if (this.#hasExponent && digits <= DOUBLE_DIGITS) return { kind: "float", bits: 64 };
    if (this.#hasExponent) return { kind: "decimal", start: "float" };
    if (scale === 0 && !this.#exceedsInt64) return { kind: "integer", bits: 64, isSigned: true };
    if (digits > MAX_DIGITS || scale > MAX_SCALE) return undefined;
    return { kind: "decimal", precision: digits > SHORT_DIGITS ? MAX_DIGITS : SHORT_DIGITS, scale };
  }

  /** The type if the column also has `NaN` or an infinity. A double would change a long number. */
  get typeWithNotFinite(): FieldType {
    const isLong = this.#wholeDigits + this.#scale > DOUBLE_DIGITS;
    return isLong ? { kind: "decimal", start: "float" } : { kind: "float", bits: 64 };
  }

  /** Whether the type has all values that `pattern` matches, as they are written. */
  fitsIn(type: FieldType): boolean {
    const whole = this.#wholeDigits;
    if (type.kind === "float") return type.bits === 64 && whole + this.#scale <= DOUBLE_DIGITS;
    if (this.#hasExponent) return false;
    if (type.kind === "integer") {
      return type.isSigned && !this.hasFraction && whole <= (type.bits === 64 ? SHORT_DIGITS : 9);
    }
    const { precision = 0, scale = 0 } = type.kind === "decimal" ? type : {};
    return this.#scale <= scale && whole <= precision - scale;
  }

  get pattern(): string {
    const count = this.#wholeDigits;
    const isNearLimit = count > SHORT_DIGITS && !this.#exceedsInt64;
    const wholes = isNearLimit
      ? [String.raw`[1-9]\d{0,17}`, String.raw`[1-8]\d{18}`]
      : [String.raw`[1-9]\d{0,${count - 1}}`];
    for (const separator of this.#separators) {
      if (separator > "\x7f") continue;
      // Three groups can be an address.
      for (let groups = 1; groups <= 2 && 3 * groups < count; groups++) {
        const first = Math.min(3, count - 3 * groups);
        const group = String.raw`${literalPattern(separator)}\d{3}`;
        wholes.push(String.raw`[1-9]\d{0,${first - 1}}(?:${group}){${groups}}(?![eE])`);
      }
    }
    const fraction = this.hasFraction
      ? String.raw`(?:${literalPattern(this.mark)}\d{1,${this.#scale}})?`
      : "";
    const hasExponents = this.#hasSignedExponent && !this.hasSeparators && count <= MAX_DIGITS;
    const exponent = hasExponents ? String.raw`(?:[eE][+-]?\d\d?)?` : "";
    return `-?(?:${wholes.join("|")}|0)${fraction}${exponent}`;
  }

  get plainToJson(): ToJson {
    if (this.hasSeparators) return (text) => this.toJson(text) as string;
    if (this.mark === "," && this.hasFraction) return (text) => text.replace(",", ".");
    return (text) => text;
  }

  get notation(): CellNotation {
    return this.hasSeparators || (this.mark === "," && this.hasFraction) ? "other" : "number";
  }

  #match(given: string): RegExpExecArray | null {
    const text = given.replace("−", "-");
    const match = SYNTAX[this.mark].exec(text);
    if (match === null) return null;
    const [, , , separator, , exponent] = match;
    if (separator === "." && !this.isCertain && ADDRESS.test(text)) return null;
    if (exponent === undefined) return match;
    const size = Math.abs(Number(text.replace(",", ".")));
    const isInRange = size < Infinity && (size > 0 || !/[1-9].*e/i.test(text));
    return separator === undefined && isInRange ? match : null;
  }
}
