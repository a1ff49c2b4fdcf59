import { COPY_BATCH_LIMITS, createProblem, FatalError } from "../../../../base/mod.ts";
import { formatYaml } from "../../../../api/operations/format_yaml.ts";
import { loadPipelines } from "../../../../api/operations/load_pipelines.ts";
import type { CompiledPipeline, ManifestError } from "../../../../model/manifest/mod.ts";
import { readState, statePathOf } from "../../../../loads/mod.ts";
import type { Invocation } from "../../command.ts";
import { checkIncrement } from "../../copy/increment_rules.ts";
import { locateOrigin, locateTarget } from "../../copy/locations.ts";
import { type CopySteps, manifestOf, planCopy } from "../../copy/manifest.ts";
import { formatFlags } from "../../copy/option_flags.ts";
import { adviceFor, replayRemedyFor } from "../../copy/remedies.ts";
import { DATABASE_FLAGS, FILE_FLAGS, parseRequest } from "../../copy/request.ts";
import { resolveSync } from "../../copy/sync_rules.ts";
import { CommandError, EXIT, UsageError } from "../../errors.ts";
import { runJobCommand } from "../../jobs/job_command.ts";
import type { ProblemReport } from "../../jobs/problem_report.ts";
import type { Io } from "../../io.ts";
import { runPipelines } from "../../jobs/run_pipelines.ts";
import { checkRepeatable, continuesOnSchedule, parseSchedule } from "../../copy/schedule.ts";
import { bindValues } from "../../jobs/bind_values.ts";

export function run(invocation: Invocation, io: Io): Promise<number> {
  return runJobCommand(invocation, io, (problems) => runCopy(invocation, io, problems));
}

async function runCopy(invocation: Invocation, io: Io, problems: ProblemReport): Promise<number> {
  const { args: [from = "", to = ""], flagValues, dataDir } = invocation;
  const schedule = parseSchedule(flagValues);
  const unscheduled = schedule ? undefined : parseRequest(invocation);
  const origin = await locateOrigin(from, io.env, await findEarlierPattern(invocation));
  const target = await locateTarget(to, io.env);
  const given = unscheduled ??
    parseRequest(invocation, continuesOnSchedule(origin.place, flagValues));
  const isDatabase = origin.place.kind === "database";
  const misplaced = (isDatabase ? FILE_FLAGS : DATABASE_FLAGS).find((it) => flagValues.has(it));
  if (misplaced !== undefined) {
    const remedy = misplaced === "table" ? "; --into names the table of TO" : "";
    throw new UsageError(
      `--${misplaced}: needs ${isDatabase ? "files" : "a database"} as FROM${remedy}`,
    );
  }
  const request = resolveSync(origin.place, target.place, given);
  const stateFlag = dataDir === undefined ? "--schedule" : "--data-dir";
  if (request.continues) checkIncrement(origin.place, target.place, request, stateFlag);
  if (schedule !== undefined) checkRepeatable(origin.place, request);
  const steps = planCopy(origin.place, target.place, request);
  const warning = origin.place.kind === "files" && origin.place.warning;
  if (warning) problems.warn(createProblem("input_left_out", { text: `FROM: ${warning}` }));
  const pipelines = await compile(steps);
  for (const warning of pipelines.flatMap(({ warnings }) => warnings)) {
    problems.warn(createProblem("option_doubtful", { text: describe(warning) }));
  }
  const secrets = Object.entries({ ...origin.secrets, ...target.secrets });
  if (flagValues.has("print")) {
    problems.flush();
    for (const [name] of secrets) io.out(`# Set ${name} to the URL with its password.\n`);
    io.out(formatYaml(manifestOf(steps, schedule && { schedule, continue: request.continues })));
    return EXIT.ok;
  }
  for (const [name, value] of secrets) Deno.env.set(name, value);
  problems.formatFlags = ({ stageId, options = [] }) =>
    formatFlags(steps, stageId === "from" ? "source" : "sink", options);
  return await runPipelines(pipelines.map((it) => bindValues(it, io)), invocation, io, {
    problems,
    canContinue: false,
    batchLimits: COPY_BATCH_LIMITS,
    replayRemedy: replayRemedyFor(steps, request.continues),
    advice: adviceFor(steps),
  });
}

/** Returns the pattern by which an earlier run has read its folder. */
async function findEarlierPattern(
  { dataDir, flagValues }: Invocation,
): Promise<string | undefined> {
  if (dataDir === undefined || flagValues.has("from-start")) return undefined;
  try {
    return (await readState(statePathOf(dataDir, "copy", "from")))?.pattern;
  } catch (error) {
    throw error instanceof FatalError ? new CommandError(error.message) : error;
  }
}

async function compile(steps: CopySteps): Promise<readonly CompiledPipeline[]> {
  const content = formatYaml(manifestOf(steps));
  const { pipelines, errors } = await loadPipelines([{ name: "copy", content }]);
  if (errors.length > 0) throw new UsageError(errors.map(describe).join("\n"));
  return pipelines;
}

/** The user has not seen the manifest, so its lines say nothing. */
function describe({ path, message }: ManifestError): string {
  const [, role, option] = /^spec\.(source|sink)(?:\.\w+\.(.*))?/.exec(path) ?? [];
  if (path.startsWith("spec.steps")) return `--mask: ${message}`;
  const side = role === undefined ? [] : [role === "source" ? "FROM" : "TO"];
  return [...side, ...option ? [option] : [], message].join(": ");
}
