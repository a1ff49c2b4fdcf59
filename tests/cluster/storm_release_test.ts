import { logMeasurement } from "./load/report.ts";
import { storm } from "./storm/storm.ts";

// `deno task chaos --records=1000000` runs it in full.
Deno.test("every record is accounted for after a storm of failures", () =>
  storm({ records: 30_000, scale: 0.04, seed: 1, log: logMeasurement }));
