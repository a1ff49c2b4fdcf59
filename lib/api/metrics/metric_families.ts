import { Counter, Gauge, type Registry } from "prom-client";

export type Sample = readonly [labels: Readonly<Record<string, string>>, value: number];

type Family = {
  readonly name: string;
  readonly help: string;
  readonly labels?: readonly string[];
  /** Returns the current samples; called for every scrape. */
  readonly read: () => Iterable<Sample>;
};

/** Registers metrics whose values are read on every scrape. */
export class MetricFamilies {
  constructor(readonly registry: Registry) {}

  gauge({ name, help, labels = [], read }: Family): void {
    new Gauge({
      name,
      help,
      labelNames: labels,
      registers: [this.registry],
      collect() {
        this.reset();
        // Without labels, `reset` sets the value to 0 instead of removing it.
        if (labels.length === 0) this.remove();
        for (const [sampleLabels, value] of read()) this.set(sampleLabels, value);
      },
    });
  }

  /** `read` returns totals since the start of the process. */
  counter({ name, help, labels = [], read }: Family): void {
    new Counter({
      name,
      help,
      labelNames: labels,
      registers: [this.registry],
      collect() {
        this.reset();
        for (const [sampleLabels, value] of read()) this.inc(sampleLabels, value);
      },
    });
  }
}

/** The sample of a metric without labels; none if `value` is undefined. */
export function single(value: number | undefined): readonly Sample[] {
  return value === undefined ? [] : [[{}, value]];
}
