// The portable suite on the binary. `task test:platform` and the workflows run its cases for Windows.

import { canRun, runCase } from "../portable/case.ts";
import { CASES } from "../portable/cases.ts";
import { binaryUnderTest } from "./binary.ts";

for (const one of CASES.filter((one) => canRun(one, { command: [] }))) {
  Deno.test(one.name, () => runCase(one, { command: [binaryUnderTest()] }));
}
