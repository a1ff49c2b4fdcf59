import { basename, join, resolve } from "../../../../base/paths/mod.ts";
import {
  PipelineTrial,
  readSample,
  type RecordTrial,
  TrialError,
  type TrialStep,
} from "../../../../engine/trial/mod.ts";
import type { CompiledPipeline } from "../../../../model/manifest/mod.ts";
import type { PipelineSpec } from "../../../../model/pipeline/mod.ts";
import { StepRecord } from "../../../../model/record/mod.ts";
import { StepUnavailableError } from "../../../../steps/mod.ts";
import { findCases } from "../../cases/find_cases.ts";
import { withPipedSample } from "../../cases/piped_sample.ts";
import { reportEarlyEnd, runCases } from "../../cases/run_cases.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT, UsageError } from "../../errors.ts";
import { escapeControlCharacters, formatCount } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printWarnings, readPipelines } from "../../pipelines/manifests.ts";
import { printItem } from "../../output/output.ts";
import { formatBytes, payloadData } from "../../records/payload.ts";
import { pipelineNotFound } from "../../pipelines/pipelines.ts";
import {
  describeStep,
  MAX_PAYLOAD,
  type RecordStep,
  recordStepData,
} from "../../records/record_step.ts";
import { isStdin } from "../../standard_streams.ts";
import { bindTrialValues } from "../../../../engine/catalog/mod.ts";

/** What became of a record. */
type Result = "reached" | "filtered" | "dead";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  checkFlags(invocation);
  try {
    if (!isStdin(invocation.input)) return await runChecked(invocation, io);
    return await withPipedSample((input) => runChecked({ ...invocation, input }, io));
  } catch (error) {
    await reportEarlyEnd(error, invocation, io);
    throw error;
  }
}

async function runChecked(invocation: Invocation, io: Io): Promise<number> {
  const { args: [id], files, input = "", flagValues } = invocation;
  const pipelines = (await readPipelines(files))
    .map((it) => ({ ...it, spec: bindTrialValues(it.spec, (name) => io.env[name]) }));
  const dir = flagValues.get("cases")?.at(-1);
  if (dir !== undefined) return await runFolder(dir, pipelines, invocation, io);
  const spec = selectPipeline(pipelines.map(({ spec }) => spec), id);
  printWarnings(io, pipelines.filter((pipeline) => pipeline.spec === spec));
  const expected = flagValues.get("expect")?.at(-1);
  if (expected === undefined) return await showRecords(spec, input, invocation, io);
  const testCase = {
    pipelineId: spec.id,
    name: basename(input).replace(/\.[^.]*$/, ""),
    inputs: [input],
    expected,
  };
  return await runCases([testCase], [spec], invocation, io);
}

function checkFlags({ flagValues: flags, input }: Invocation): void {
  if (flags.has("cases")) {
    if (!flags.has("input") && !flags.has("expect")) return;
    throw new UsageError("--cases: conflicts with --input and --expect; use one or the other");
  }
  if (input === undefined) {
    throw new UsageError("--input: is required, for example --input FILE; or use --cases DIR");
  }
  if (flags.get("expect")?.some((path) => resolve(path) === resolve(input))) {
    throw new UsageError("--expect: must be another file than --input");
  }
  if (flags.has("update") && isStdin(flags.get("expect")?.at(-1))) {
    throw new UsageError("--update: rewrites the file of --expect, so that cannot be -");
  }
  const needless = (["update", "junit"] as const).find((name) => flags.has(name));
  if (needless !== undefined && !flags.has("expect")) {
    throw new UsageError(`--${needless}: requires --expect or --cases`);
  }
}

function runFolder(
  dir: string,
  pipelines: readonly CompiledPipeline[],
  invocation: Invocation,
  io: Io,
): Promise<number> {
  const [id] = invocation.args;
  const selected = pipelines.filter(({ spec }) => spec.id === (id ?? spec.id));
  if (id !== undefined && selected.length === 0) throw pipelineNotFound(id);
  const cases = findCases(dir).filter(({ pipelineId }) => pipelineId === (id ?? pipelineId));
  if (cases.length === 0) {
    const example = join(dir, selected[0]?.spec.id ?? "PIPELINE", "first.jsonl");
    throw new CommandError(`${dir}: no test cases; write records to ${example}, and add --update`);
  }
  printWarnings(io, selected);
  for (const { spec } of selected) {
    if (cases.some(({ pipelineId }) => pipelineId === spec.id)) continue;
    io.err(`warning: pipeline ${spec.id} has no test cases\n`);
  }
  return runCases(cases, selected.map(({ spec }) => spec), invocation, io);
}

async function showRecords(
  spec: PipelineSpec,
  input: string,
  invocation: Invocation,
  io: Io,
): Promise<number> {
  const source = spec.stages.find(({ stageType }) => stageType === "source");
  if (source === undefined) throw new CommandError(`pipeline ${spec.id} has no source`);
  const trial = new PipelineTrial(spec);
  for (const stage of trial.skippedStages) {
    const reason = spec.stages.some(({ id, builtin }) => id === stage && builtin !== "")
      ? "it uses another system; a test case can give its answers, see --cases"
      : "its service has no endpoint in the manifest";
    io.err(`${stage} is not run: ${reason}\n`);
  }
  const counts = { reached: 0, filtered: 0, dead: 0 };
  let number = 0;
  try {
    const ofSource = await readSample(spec, source, input, async (records) => {
      for (const record of await trial.run(source.id, records)) {
        counts[printTrial(++number, record, invocation, io)]++;
      }
    });
    for (const warning of [...ofSource, ...trial.warnings]) {
      io.err(`warning: ${escapeControlCharacters(warning)}\n`);
    }
  } catch (error) {
    const isExpected = error instanceof TrialError || error instanceof StepUnavailableError;
    throw isExpected ? new CommandError(error.message) : error;
  } finally {
    trial.close();
  }
  const { reached, filtered, dead } = counts;
  io.err(
    `${formatCount(number, "record")}: ${reached} reached a sink, ${filtered} filtered out, ` +
      `${dead} failed\n`,
  );
  return dead > 0 ? EXIT.failure : EXIT.ok;
}

function selectPipeline(pipelines: readonly PipelineSpec[], id: string | undefined): PipelineSpec {
  const [first, ...others] = pipelines;
  if (first === undefined) throw new CommandError("the manifests contain no pipeline");
  if (id === undefined && others.length === 0) return first;
  const found = pipelines.find((pipeline) => pipeline.id === id);
  if (found !== undefined) return found;
  if (id !== undefined) throw pipelineNotFound(id);
  const ids = pipelines.map((pipeline) => pipeline.id).join(", ");
  throw new CommandError(`the manifests contain several pipelines; name one of ${ids}`);
}

function printTrial(
  number: number,
  { record, steps }: RecordTrial,
  invocation: Invocation,
  io: Io,
): Result {
  const result = resultOf(steps);
  const payload = payloadOf(record);
  const recordSteps = steps.map((step) => toRecordStep(String(number), step));
  const data = {
    record: number,
    result,
    ...payloadData(payload, invocation.output),
    steps: recordSteps.map((step) => {
      const { id: _, ...data } = recordStepData(step, invocation.output);
      return data;
    }),
  };
  printItem(io, invocation, data, () => {
    const lines = recordSteps.flatMap((step) => formatStep(step));
    return [`${number}  ${formatBytes(payload, MAX_PAYLOAD)}`, ...lines].join("\n");
  });
  return result;
}

/** Payloads are shown where they change. */
function formatStep(step: RecordStep): string[] {
  const before = formatBytes(step.payload, MAX_PAYLOAD);
  const after = step.outputs.map((output) => formatBytes(output, MAX_PAYLOAD));
  const isUnchanged = after.length === 1 && after[0] === before;
  const outputs = isUnchanged ? [] : after.map((output) => `   + ${output}`);
  return [`   ${escapeControlCharacters(describeStep(step))}`, ...outputs];
}

function toRecordStep(recordId: string, { stageId, input, result }: TrialStep): RecordStep {
  const { kind, outputs = [], nextStages = [], error = "" } = result;
  return {
    ...{ recordId, stageId, nextStages, error },
    result: kind === "written" ? "reached" : kind,
    payload: payloadOf(input),
    outputs: outputs.map(payloadOf),
    outputCount: outputs.length,
  };
}

function resultOf(steps: readonly TrialStep[]): Result {
  if (steps.some(({ result }) => result.kind === "dead")) return "dead";
  return steps.some(({ result }) => result.kind === "written") ? "reached" : "filtered";
}

function payloadOf(record: Uint8Array): Uint8Array {
  return new StepRecord(record).payload;
}
