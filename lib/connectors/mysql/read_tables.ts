import { Database } from "./connection/database.ts";
import { unavailable } from "./connection/errors.ts";
import { whyNoZeroDates, type ZeroDates } from "./columns/zero_dates.ts";
import { MysqlPolled } from "./read/polled.ts";
import { copyTables } from "../../databases/nightly/copy_tables.ts";
import { openSnapshot } from "./night_snapshot.ts";
import { waitForTransactions } from "./connection/open_transactions.ts";
import { openWhole } from "./whole_read.ts";
import { readWhole } from "../../databases/whole/read_whole.ts";
import { checkPolled, type SourceOptions } from "../../databases/polling/options.ts";
import { Reader } from "../../databases/polling/reader.ts";
import type { Run } from "../../databases/changes/ports.ts";
import { PermanentError } from "../../steps/step.ts";

export async function readTables(options: SourceOptions & ZeroDates, run: Run): Promise<void> {
  const { context, signal } = run;
  using database = new Database(options, 1, context);
  if (context.mode.kind === "continuing_job") {
    return await copyTables(
      {
        open: (rules, cleanUp) => openSnapshot(options, rules, database, run, cleanUp),
        waitForTransactions: () =>
          database.use({ signal }, (client) => waitForTransactions(client, context)),
        toError: unavailable,
      },
      options,
      run,
    );
  }
  if (context.mode.kind === "whole_job") {
    const open = (cleanUp: AsyncDisposableStack) => openWhole(options, database, run, cleanUp);
    return await readWhole({ open, toError: unavailable }, run);
  }
  checkPolled(options);
  const problem = whyNoZeroDates(options);
  if (problem !== undefined) throw new PermanentError(problem);
  try {
    const polled = await MysqlPolled.open(options, database, context, signal);
    await new Reader(options, polled, context, run).poll();
  } catch (error) {
    throw signal.aborted ? error : unavailable(error);
  }
}
