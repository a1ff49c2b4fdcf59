/** A binary float: the result of `double()` or `math.sqrt`, or a field that is typed as a float. */
export class Double {
  /** `written` is its JSON in a payload, which is a string such as `"NaN"` if it is not finite. */
  constructor(readonly value: number, readonly written?: string) {}

  valueOf(): number {
    return this.value;
  }

  toString(): string {
    return String(this.value);
  }
}

/** Rounds the decimal digits as people do: 1.005 to 1.01, although the double is a bit less. */
export function roundDouble(value: number, digits: number): number {
  const factor = 10 ** digits;
  const scaled = Math.abs(value) * factor;
  // Too large for the test of the half below.
  if (scaled > 2 ** 46) return Number(value.toFixed(digits));
  // The product can be off by its last bits, which matter only next to a half.
  const isHalf = Math.abs(scaled % 1 - 0.5) < 2 * Number.EPSILON * scaled;
  return Math.sign(value) * (isHalf ? Math.ceil(scaled) : Math.round(scaled)) / factor;
}
