/** Runs the records of a case through its pipeline. */
import { appendTo } from "../../../base/mod.ts";
import { closestMatch, didYouMean } from "../../../base/config/mod.ts";
import { type Answer, PipelineTrial, readSample } from "../../../engine/trial/mod.ts";
import type { PipelineSpec, Stage, StageType } from "../../../model/pipeline/mod.ts";
import { StepRecord } from "../../../model/record/mod.ts";
import { CommandError } from "../errors.ts";
import { DEFAULT_NOW, type Given, type Outcome } from "./expected_file.ts";
import { payloadValue } from "./json_values.ts";

/** Throws CommandError, TrialError or StepUnavailableError. */
export async function findOutcome(
  spec: PipelineSpec,
  input: string,
  given: Given,
): Promise<{ readonly outcome: Outcome; readonly warnings: readonly string[] }> {
  const nowMs = Date.parse(given.now ?? DEFAULT_NOW);
  const source = findStage(spec, "source", given.source, "given.source");
  const env = new Map(Object.entries(given.env ?? {}));
  const trial = new PipelineTrial(spec, { nowMs, env, answers: answersOf(spec, given) });
  const written = new Map<string, { readonly target: string | undefined; payload: unknown }[]>();
  const filtered = new Map<string, unknown[]>();
  const dead = new Map<string, { payload: unknown; error: string }[]>();
  let recordCount = 0;
  try {
    const [skipped] = trial.skippedStages;
    if (skipped !== undefined) {
      const reason = findStage(spec, "transform", skipped, "given.services").builtin === ""
        ? "is a service without an endpoint"
        : "uses another system, which a test never calls";
      throw new CommandError(
        `${skipped} ${reason}; add its answers to the expected file, ` +
          `such as "given": { "services": { ${
            JSON.stringify(skipped)
          }: [{ "set": { "a": 1 } }] } }`,
      );
    }
    const fixed = { nowMs, metadata: new Map(Object.entries(given.metadata ?? {})) };
    const warnings = await readSample(spec, source, input, async (records) => {
      recordCount += records.length;
      for (const { steps } of await trial.run(source.id, records)) {
        for (const { stageId, input, target, result: { kind, error = "" } } of steps) {
          if (kind === "sent") continue;
          const payload = payloadValue(new StepRecord(input).payload);
          if (kind === "written") appendTo(written, stageId, { target, payload });
          else if (kind === "filtered") appendTo(filtered, stageId, payload);
          else appendTo(dead, stageId, { payload, error });
        }
      }
    }, fixed);
    if (recordCount === 0) throw new CommandError(`${input}: has no records`);
    const sinks = spec.stages.filter(({ stageType }) => stageType === "sink").map(({ id }) => {
      const records = written.get(id) ?? [];
      const targets = new Map<string, unknown[]>();
      for (const { target, payload } of records) {
        if (target !== undefined) appendTo(targets, target, payload);
      }
      return [id, targets.size > 0 ? Object.fromEntries(targets) : records.map((it) => it.payload)];
    });
    const outcome = {
      sinks: Object.fromEntries(sinks),
      filtered: Object.fromEntries(filtered),
      dead: Object.fromEntries(dead),
    };
    return { outcome, warnings: [...warnings, ...trial.warnings] };
  } finally {
    trial.close();
  }
}

function answersOf(spec: PipelineSpec, { services = {} }: Given): Map<string, Answer[]> {
  return new Map(
    Object.entries(services).map(([id, answers]) => [
      findStage(spec, "transform", id, "given.services").id,
      answers.map(({ set, outputs, ...rest }) => ({
        ...rest,
        set: set && new Map(Object.entries(set).map(([name, it]) => [name, JSON.stringify(it)])),
        outputs: outputs?.map((payload) => JSON.stringify(payload)),
      })),
    ]),
  );
}

/** Without an id, the first one. */
function findStage(
  spec: PipelineSpec,
  type: StageType,
  id: string | undefined,
  path: string,
): Stage {
  const stages = spec.stages.filter(({ stageType }) => stageType === type);
  const found = stages.find((stage) => stage.id === (id ?? stage.id));
  if (found !== undefined) return found;
  const hint = didYouMean(closestMatch(id ?? "", stages.map((stage) => stage.id)));
  throw new CommandError(
    `${path}: pipeline ${spec.id} has no ${type} ${JSON.stringify(id)}${hint}`,
  );
}
