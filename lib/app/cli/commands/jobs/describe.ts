import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { formatJobManifest } from "../../../../api/operations/format_manifest.ts";
import {
  formatNextSlot,
  formatSchedule,
  type JobData,
  required,
  toJobData,
} from "../../../../api/table/mod.ts";
import { type Problem, toProblemJson } from "../../../../base/mod.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT, UsageError } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { formatFields } from "../../output/fields.ts";
import { toPlainData } from "../../output/format.ts";
import { printResult } from "../../output/output.ts";
import { listProblems } from "../../resources/problems.ts";
import { formatRun } from "../../runs/format_run.ts";
import { getRun } from "../../runs/job_client.ts";

export function describeJob(invocation: Invocation, io: Io): Promise<number> {
  const { args: [, job_id = ""], servers, flagValues } = invocation;
  const chosenNumber = parseRunNumber(flagValues.get("run")?.at(-1));
  return withClient(servers, io, async (client) => {
    const { config, status } = await client.call(loadProtos().jobs.GetJob, { job_id });
    const job = toJobData(required(status));
    const number = chosenNumber ?? job.last_run?.number;
    const run = number === undefined ? null : await getRun(client, job_id, number);
    const problems = (await listProblems(client)).filter((it) => it.pipelineId === job_id);
    const data = {
      config: toPlainData(config),
      manifest: formatJobManifest(required(config)) ?? null,
      status: job,
      problems: problems.map(toProblemJson),
      run,
    };
    const text = (): string =>
      [formatJob(job, problems), ...run ? formatRun(run) : ["no runs"]].join("\n\n");
    printResult(io, invocation, data, text);
    return EXIT.ok;
  });
}

function parseRunNumber(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new UsageError(`--run: must be a positive integer, got ${JSON.stringify(text)}`);
}

function formatJob(job: JobData, problems: readonly Problem[]): string {
  const { job_id: id, dead_letters: deadCount } = job;
  const codes = [...new Set(problems.map(({ code }) => code))].join(", ");
  return formatFields([
    ["Job", id],
    ["Version", String(job.version)],
    ["Schedule", formatSchedule(job)],
    ["Next slot", formatNextSlot(job)],
    ["Continues", job.continues ? "yes" : "no"],
    ["Waits for", job.waits_for],
    ["Backfill", job.backfill?.text ?? ""],
    ["Dead letters", deadCount === 0 ? "" : `${deadCount}; see "dead list ${id}"`],
    ["Problems", codes && `${codes}; see "get problems ${id}"`],
  ]);
}
