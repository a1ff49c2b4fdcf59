import { API_LIMITS, ConveyorError, invalidArgument } from "../../../../base/mod.ts";
import { readPastedRows } from "../../../../engine/trial/mod.ts";
import { listExpressionWords } from "../../../operations/expression_words.ts";
import { loadPipelines } from "../../../operations/load_pipelines.ts";
import { manifestSchema } from "../../../operations/manifest_schema.ts";
import { applyPipeline } from "../../../operations/apply_pipeline.ts";
import { toBytes } from "../convert.ts";
import type { Handlers } from "../handler.ts";
import { requireOwner } from "../../../../base/auth/mod.ts";

let schema: Record<string, unknown> | undefined;

export const TRIAL_HANDLERS = {
  "GET /api/manifests/schema": () => Promise.resolve(schema ??= manifestSchema()),
  "GET /api/manifests/expressions": () => Promise.resolve(listExpressionWords()),
  "POST /api/manifests/try": async (input, { identity, grpc, runTrial }) => {
    requireOwner(identity, "try a manifest");
    const { manifest, pipeline_id: id, records, answers } = input;
    const { pipelines, errors } = await loadPipelines([{ name: "manifest", content: manifest }]);
    if (errors.length > 0) {
      throw invalidArgument(errors.map(({ path, message }) => ({ path, message })));
    }
    const pipeline = pipelines.find(({ spec }) => spec.id === (id ?? spec.id));
    if (pipeline === undefined) {
      throw invalidArgument([{
        path: "pipeline_id",
        message: "the manifest has no such pipeline",
      }]);
    }
    // Steps read files and variables of the node, so the client must be allowed to apply them.
    await applyPipeline(grpc, pipeline, { isDryRun: true }).catch((error) => {
      const isOfContent = error instanceof ConveyorError &&
        (error.code === "invalid_argument" || error.code === "failed_precondition");
      if (!isOfContent) throw error;
    });
    const samples = await readPastedRows(pipeline.spec, records);
    const results = await runTrial(pipeline.spec, samples, answers);
    const { trialSteps, trialOutputs, listedPayloadBytes } = API_LIMITS;
    const isCut = results.records.some((steps) =>
      steps.length > trialSteps || steps.some(({ payloads }) => payloads.length > trialOutputs)
    );
    const cut =
      `only ${trialSteps} steps of a record and ${trialOutputs} outputs of a step are shown`;
    return {
      warnings: [...results.warnings, ...(isCut ? [cut] : [])],
      uncalled_stages: [...results.uncalledStages],
      records: results.records.map((steps) => ({
        steps: steps.slice(0, trialSteps).map((
          { stageId, kind, payloads, nextStages, target, error },
        ) => ({
          stage_id: stageId,
          result: kind === "written" ? "reached" as const : kind,
          payloads: payloads.slice(0, trialOutputs).map((it) => toBytes(it, listedPayloadBytes)),
          next_stages: [...nextStages],
          target,
          error,
        })),
      })),
    };
  },
} satisfies Partial<Handlers>;
