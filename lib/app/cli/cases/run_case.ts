import { dirname } from "../../../base/paths/mod.ts";
import { TrialError } from "../../../engine/trial/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import { StepUnavailableError } from "../../../steps/mod.ts";
import { CommandError } from "../errors.ts";
import { decodeInput, isStdin, readStdinText } from "../standard_streams.ts";
import { findDifferences } from "./differences.ts";
import { formatExpected, parseExpected } from "./expected_file.ts";
import type { TestCase } from "./find_cases.ts";
import { findOutcome } from "./find_outcome.ts";

export type Verdict = {
  /** `failed`: the outcome is another one. `error`: the case could not be run. */
  readonly result: "passed" | "updated" | "failed" | "error";
  /** The differences, or the error. */
  readonly details: readonly string[];
  readonly warnings: readonly string[];
};

export type CaseReport = TestCase & Verdict & { readonly durationMs: number };

/** With `updates`, writes the expected file unless the case passes. */
export async function runCase(
  testCase: TestCase,
  pipelines: readonly PipelineSpec[],
  updates: boolean,
): Promise<Verdict> {
  try {
    return await judge(testCase, pipelines, updates);
  } catch (error) {
    const isExpected = error instanceof CommandError || error instanceof TrialError ||
      error instanceof StepUnavailableError;
    if (!isExpected) throw error;
    return { result: "error", details: error.message.split("\n"), warnings: [] };
  }
}

async function judge(
  { pipelineId, name, inputs: [input, other], expected: path }: TestCase,
  pipelines: readonly PipelineSpec[],
  updates: boolean,
): Promise<Verdict> {
  const spec = pipelines.find(({ id }) => id === pipelineId);
  if (spec === undefined) {
    throw new CommandError(`the manifests have no pipeline ${pipelineId}; rename the folder`);
  }
  if (input === undefined) throw new CommandError(`${path}: has no input such as ${name}.jsonl`);
  if (other !== undefined) {
    throw new CommandError(`${input} and ${other} have the same name; rename one`);
  }
  const text = await readIfExists(path);
  if (text === undefined && !updates) {
    throw new CommandError(`${path}: no such file; --update writes it`);
  }
  const { given, ...expected } = parseExpected(path, text ?? "");
  const { outcome, warnings } = await findOutcome(spec, input, given);
  const details = findDifferences(expected, outcome);
  if (details.length === 0 && text !== undefined) return { result: "passed", details, warnings };
  if (!updates) return { result: "failed", details, warnings };
  await writeFile(path, formatExpected(given, outcome));
  const isNew = Object.values(expected).every((stages) => Object.keys(stages).length === 0);
  return { result: "updated", details: isNew ? [] : details, warnings };
}

async function readIfExists(path: string): Promise<string | undefined> {
  if (isStdin(path)) return readStdinText();
  try {
    return decodeInput(path, await Deno.readFile(path));
  } catch (error) {
    if (error instanceof CommandError) throw error;
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw new CommandError(`${path}: cannot be read: ${(error as Error).message}`);
  }
}

/** Throws CommandError. */
export async function writeFile(path: string, text: string): Promise<void> {
  try {
    await Deno.mkdir(dirname(path), { recursive: true });
    await Deno.writeTextFile(path, text);
  } catch (error) {
    throw new CommandError(`${path}: cannot be written: ${(error as Error).message}`);
  }
}
