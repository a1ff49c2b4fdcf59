/** What all parts of one load share. */
import type { Feed } from "../engine/mod.ts";
import type { LoadJournal } from "../steps/mod.ts";
import type { Job } from "./job/job.ts";
import type { LoadedSource } from "./job/loaded_source.ts";
import type { ListedRun } from "./list/listed_run.ts";
import type { LoadReport } from "./report.ts";
import type { Sinks } from "./sinks/sinks.ts";

export type LoadParts = {
  readonly job: Job;
  readonly source: LoadedSource;
  readonly sinks: Sinks;
  readonly feed: Feed;
  readonly journal: LoadJournal;
  readonly report: LoadReport;
  /** Undefined without a data directory, and for spooled files. */
  readonly list: ListedRun | undefined;
};
