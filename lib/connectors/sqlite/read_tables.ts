import { readWhole } from "../../databases/whole/read_whole.ts";
import { NEEDS_JOB, unavailable } from "./errors.ts";
import { openSourceFile } from "./source_file.ts";
import { copyTables } from "../../databases/nightly/copy_tables.ts";
import { openSnapshot } from "./night_snapshot.ts";
import { waitForWriter } from "./cursor_facts.ts";
import { openWhole } from "./whole_read.ts";
import { PermanentError } from "../../steps/step.ts";
import type { WholeOptions } from "../../databases/whole/options.ts";
import type { Run } from "../../databases/changes/ports.ts";

type Options = WholeOptions & {
  readonly path: string;
  readonly cursor?: readonly string[] | undefined;
};

export async function readTables(options: Options, run: Run): Promise<void> {
  const { kind } = run.context.mode;
  if (kind === "continuing_job") {
    return await copyTables(
      {
        open: (_, cleanUp) => openSnapshot(options, run, cleanUp),
        async waitForTransactions(hasTies) {
          using file = await openSourceFile(options.path, run);
          if (hasTies) await waitForWriter(file, run);
        },
        toError,
      },
      options,
      run,
    );
  }
  if (kind !== "whole_job") throw new PermanentError(NEEDS_JOB);
  const open = (cleanUp: AsyncDisposableStack) => openWhole(options, run, cleanUp);
  await readWhole({ open, toError }, run);
}

function toError(error: unknown): PermanentError {
  return error instanceof PermanentError ? error : new PermanentError(unavailable(error).message);
}
