import { readWhole } from "../../steps/database/whole/read_whole.ts";
import { NEEDS_JOB, unavailable } from "./errors.ts";
import { openWhole } from "./whole_read.ts";
import { PermanentError, type SourceStep, type StepContext } from "../../steps/step.ts";
import type { WholeOptions } from "../../steps/database/whole/options.ts";

type Options = WholeOptions & { readonly path: string };

export function openSource(options: Options, context: StepContext): SourceStep {
  return {
    async run(_partition, from, push, signal, progress) {
      if (context.mode.kind !== "whole_job") throw new PermanentError(NEEDS_JOB);
      const run = { push, progress, context, signal };
      const open = (cleanUp: AsyncDisposableStack) => openWhole(options, run, cleanUp);
      const toError = (error: unknown) => new PermanentError(unavailable(error).message);
      await readWhole({ open, toError }, from, run);
    },
  };
}
