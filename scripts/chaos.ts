// Runs a cluster of real processes under load and injects random faults.
//
//   deno task chaos --seconds=600 --seed=7    one run; the seed determines the faults
//   deno task chaos --seconds=60 --runs=10    several runs with increasing seeds
//   deno task chaos --tls                     with mutual TLS between nodes and for clients
//   deno task chaos --records=1000000         push so many records meanwhile, and account for each

import { parseArgs } from "@std/cli";
import { chaos } from "../tests/cluster/chaos.ts";
import { storm } from "../tests/cluster/storm/storm.ts";
import { runProgram, UsageError } from "./usage_error.ts";

const DEFAULTS = { seconds: 60, runs: 1 };
/** Duration of the longest outage while records are pushed. */
const LONGEST_OUTAGE = 240;

function parseNumber(name: string, flag: unknown, fallback: number): number {
  const value = flag === undefined ? fallback : Number(flag);
  if (Number.isSafeInteger(value) && value > 0) return value;
  throw new UsageError(`--${name}=${flag}: must be an integer above 0`);
}

await runProgram(async (args) => {
  const flags = parseArgs([...args], {
    string: ["seconds", "seed", "runs", "records"],
    boolean: ["tls"],
  });
  const records = flags.records === undefined ? 0 : parseNumber("records", flags.records, 0);
  const usesTls = flags.tls === true;
  if (usesTls && records > 0) throw new UsageError("--tls: cannot be combined with --records");
  const defaultSeconds = records > 0 ? LONGEST_OUTAGE : DEFAULTS.seconds;
  const seconds = parseNumber("seconds", flags.seconds, defaultSeconds);
  const runs = parseNumber("runs", flags.runs, DEFAULTS.runs);
  const first = parseNumber("seed", flags.seed, 1 + Math.floor(Math.random() * 1e6));
  for (let seed = first; seed < first + runs; seed++) {
    console.log(`seed ${seed}`);
    try {
      const log = (line: string) => console.log(`  ${line}`);
      if (records > 0) await storm({ records, scale: seconds / LONGEST_OUTAGE, seed, log });
      else await chaos({ seconds, seed, usesTls, log });
    } catch (error) {
      console.error(
        `${error}\nrepeat with: deno task chaos ${
          [records > 0 ? `--records=${records}` : "", `--seconds=${seconds}`, `--seed=${seed}`]
            .join(" ").trim()
        }${usesTls ? " --tls" : ""}`,
      );
      return 1;
    }
  }
  return 0;
});
