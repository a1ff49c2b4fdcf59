/** How the run of a scheduled job differs from `once`. */
import type { Config } from "../../../base/config/mod.ts";
import type { JobOptions, JobProgress, JobResult } from "../../jobs/mod.ts";
import { parseArguments } from "../arguments.ts";
import type { CliCommand, Invocation } from "../command.ts";
import { findCommand } from "../command_table.ts";
import type { RejectStore } from "./rejects_file.ts";

/** What such a run takes from its node, and reports to it. */
export type NodeParts = Required<Pick<JobOptions, "files" | "beforeWrite">> & {
  readonly config: JobOptions["config"] & Pick<Config, "tls">;
  readonly rejects: RejectStore;
  readonly stopping: AbortSignal;
  onProgress(progress: JobProgress): void;
  onResult(result: JobResult): void;
};

type RunFlags = {
  readonly dataDir: string | undefined;
  readonly isReplay: boolean;
  readonly isFromStart: boolean;
};

/** `dead replay` has asked for `--force` where that is needed. */
export function toOnceInvocation({ dataDir, isReplay, isFromStart }: RunFlags): Invocation {
  const args = [
    "--file=job",
    ...dataDir === undefined ? [] : [`--data-dir=${dataDir}`],
    ...isReplay ? ["--replay", "--force"] : [],
    ...isFromStart && dataDir !== undefined ? ["--from-start"] : [],
  ];
  return parseArguments(findCommand("once") as CliCommand, args, {});
}
