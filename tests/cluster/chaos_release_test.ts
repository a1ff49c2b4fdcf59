import { chaos } from "./chaos.ts";
import { logMeasurement } from "./load/report.ts";

// `deno task chaos` runs longer and with other seeds.
Deno.test("a cluster under random faults behaves like a single node", () =>
  chaos({ seconds: 30, seed: 1, log: logMeasurement }));
