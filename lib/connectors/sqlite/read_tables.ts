import { readWhole } from "../../steps/database/whole/read_whole.ts";
import { NEEDS_JOB, unavailable } from "./errors.ts";
import { openWhole } from "./whole_read.ts";
import { PermanentError } from "../../steps/step.ts";
import type { WholeOptions } from "../../steps/database/whole/options.ts";
import type { Run } from "../../steps/database/changes/ports.ts";

type Options = WholeOptions & { readonly path: string };

export async function readTables(options: Options, run: Run): Promise<void> {
  if (run.context.mode.kind !== "whole_job") throw new PermanentError(NEEDS_JOB);
  const open = (cleanUp: AsyncDisposableStack) => openWhole(options, run, cleanUp);
  const toError = (error: unknown) => new PermanentError(unavailable(error).message);
  await readWhole({ open, toError }, run);
}
