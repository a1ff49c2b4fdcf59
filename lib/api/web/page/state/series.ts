/** Measurements since the page was opened. The older they are, the fewer are kept. */

const CAPACITY = 600;

/** A longer pause leaves a gap: the page was in the background. */
const GAP_MS = 5_000;

/** Values over time, as a chart draws them. */
export type Lines = Pick<Series, "times" | "values">;

export class Series {
  /** In ms since 1970. */
  times: number[] = [];
  /** By name, one value for each time; null in a gap. */
  readonly values: Record<string, (number | null)[]> = {};
  #intervalMs = 0;

  constructor(names: readonly string[], readonly capacity = CAPACITY) {
    for (const name of names) this.values[name] = [];
  }

  add(at: number, sample: Readonly<Record<string, number | null>>): void {
    const last = this.times.at(-1);
    if (last !== undefined && at - last < this.#intervalMs) return;
    if (last !== undefined && at - last > this.#intervalMs + GAP_MS) this.#push(last + 1, {});
    this.#push(at, sample);
    if (this.times.length > this.capacity) this.#thin(at);
  }

  #push(at: number, sample: Readonly<Record<string, number | null>>): void {
    this.times.push(at);
    for (const [name, values] of Object.entries(this.values)) values.push(sample[name] ?? null);
  }

  /** Drops every other measurement. */
  #thin(now: number): void {
    const isKept = (_: unknown, index: number) => index % 2 === 0;
    this.times = this.times.filter(isKept);
    for (const name of Object.keys(this.values)) {
      this.values[name] = (this.values[name] ?? []).filter(isKept);
    }
    this.#intervalMs = (now - (this.times[0] ?? now)) / this.times.length;
  }
}
