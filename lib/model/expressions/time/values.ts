/** The times and durations of expressions, exact to the nanosecond. */

/** The years 1 to 9999. */
const [MIN_MS, MAX_MS] = [-62_135_596_800_000, 253_402_300_799_999];
const NANOS_PER_MS = 1_000_000n;
export const NANOS_PER_SECOND = 1_000_000_000n;
/** 10,000 years. */
const MAX_NANOS = 315_576_000_000n * NANOS_PER_SECOND;

const UNITS: Readonly<Record<string, bigint>> = {
  d: 86_400n * NANOS_PER_SECOND,
  h: 3_600n * NANOS_PER_SECOND,
  m: 60n * NANOS_PER_SECOND,
  s: NANOS_PER_SECOND,
  ms: NANOS_PER_MS,
  us: 1_000n,
  µs: 1_000n,
  ns: 1n,
};
const SPAN = /(?=\.?\d)(\d*)(?:\.(\d*))?(ns|us|µs|ms|s|m|h|d)/gy;
const MAX_DURATION_LENGTH = 64;

export function isInTimeRange(epochMs: number): boolean {
  return epochMs >= MIN_MS && epochMs <= MAX_MS;
}

export class Time {
  /** `nanos` are those after `epochMs`, from 0 to 999,999. */
  constructor(readonly epochMs: number, readonly nanos: number = 0) {
    if (!isInTimeRange(epochMs)) throw new RangeError("the time is outside the years 1 to 9999");
  }

  plus(nanos: bigint): Time {
    const rest = this.nanos + Number(nanos % NANOS_PER_MS);
    const carry = Math.floor(rest / 1e6);
    return new Time(this.epochMs + Number(nanos / NANOS_PER_MS) + carry, rest - carry * 1e6);
  }

  since(other: Time): Duration {
    return new Duration(
      BigInt(this.epochMs - other.epochMs) * NANOS_PER_MS + BigInt(this.nanos - other.nanos),
    );
  }

  /** RFC 3339 with a fraction of 3, 6 or 9 digits. */
  toJSON(): string {
    const text = new Date(this.epochMs).toISOString();
    if (this.nanos === 0) return text;
    return `${text.slice(0, -1)}${String(this.nanos).padStart(6, "0").replace(/000$/, "")}Z`;
  }

  /** RFC 3339 with a fraction of 0, 3, 6 or 9 digits. */
  toString(): string {
    return this.toJSON().replace(".000Z", "Z");
  }
}

export class Duration {
  constructor(readonly nanos: bigint) {
    if (nanos >= -MAX_NANOS && nanos <= MAX_NANOS) return;
    throw new RangeError("the duration is longer than 10000 years");
  }

  /** As in Go, such as `-1h30m`, and with days of 24 hours. */
  static parse(text: string): Duration {
    if (text.length > MAX_DURATION_LENGTH) throw new RangeError("duration is too long");
    const spans = text.replace(/^[-+]/, "");
    let [nanos, length] = [0n, 0];
    for (const [span, whole, fraction = "", unit = ""] of spans.matchAll(SPAN)) {
      nanos += BigInt(whole + fraction) * (UNITS[unit] ?? 0n) / 10n ** BigInt(fraction.length);
      length += span.length;
    }
    if (spans === "0" || (length > 0 && length === spans.length)) {
      return new Duration(text.startsWith("-") ? -nanos : nanos);
    }
    throw new RangeError(
      `${JSON.stringify(text)} is not a duration; write one such as "1h30m", in d, h, m, s and ms`,
    );
  }

  /** Seconds, such as `-1.5s`. */
  toString(): string {
    const digits = String(this.nanos < 0n ? -this.nanos : this.nanos).padStart(10, "0");
    const fraction = `.${digits.slice(-9)}`.replace(/\.?0*$/, "");
    return `${this.nanos < 0n ? "-" : ""}${digits.slice(0, -9)}${fraction}s`;
  }
}
