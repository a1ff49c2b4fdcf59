import { z } from "zod";
import { writeStandardOutput } from "../../telemetry/mod.ts";
import { sink } from "../define_step.ts";
import { StepUnavailableError } from "../step.ts";
import { withTimeLimit } from "../time_limit.ts";
import { toLines } from "./lines.ts";

export const STDOUT = sink({
  name: "stdout",
  summary: "Prints records on the standard output of the node that delivers them",
  details: "Every payload is a line. The log of the node goes to the same place.",
  example: "stdout: {}",
  options: z.strictObject({}),
  create: (_options, context) => ({
    async call(records, signal) {
      const { lines, results } = toLines(records);
      const limit = { waitsFor: "the reader of standard output", signal };
      await withTimeLimit(
        context,
        limit,
        (signal) =>
          writeStandardOutput(lines, signal).catch(({ message }: Error) => {
            throw new StepUnavailableError(`standard output is closed: ${message}`);
          }),
      );
      return results;
    },
    close: () => Promise.resolve(),
  }),
});
