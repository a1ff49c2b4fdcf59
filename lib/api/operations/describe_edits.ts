/** The difference between two versions of a pipeline or job, in the words of their manifests. */
import { isDeepStrictEqual } from "node:util";
import { isMap } from "../../base/mod.ts";
import type { PipelineConfig__Output } from "../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { JobConfig__Output } from "../../../proto/gen/conveyor_etl/job/JobConfig.ts";
import type { JobSettings } from "../../model/job/mod.ts";
import { fromWireSettings } from "../grpc/jobs/job_settings.ts";
import { required } from "../table/mod.ts";
import { type ManifestStep, wordsOf } from "./format_manifest.ts";
import { toJobOptions } from "./job_options.ts";

const MAX_SHOWN = 200;

/** One line per change, for example `step mask: mask.keep: 4 → 2`. */
export function describeEdits(
  before: PipelineConfig__Output,
  after: PipelineConfig__Output,
): string[] {
  const [old, current] = [wordsOf(before), wordsOf(after)];
  const find = (steps: readonly ManifestStep[], { role, id }: ManifestStep) =>
    steps.find((step) => step.id === id && step.role === role);
  const transforms = (steps: readonly ManifestStep[], others: readonly ManifestStep[]) =>
    steps.filter((step) => step.role === "step" && find(others, step)).map(({ id }) => id);
  const [oldOrder, newOrder] = [
    transforms(old.steps, current.steps).join(", "),
    transforms(current.steps, old.steps).join(", "),
  ];
  const edits = [
    ...old.steps.filter((step) => !find(current.steps, step))
      .map(({ role, id, value }) => `${role} ${id}: removed ${formatValue(value)}`),
    ...current.steps.flatMap((step) => {
      const { role, id, value } = step;
      const previous = find(old.steps, step)?.value;
      const lines = previous ? compare("", previous, value) : [`added ${formatValue(value)}`];
      return lines.map((line) => `${role} ${id}: ${line}`);
    }),
    ...(oldOrder === newOrder ? [] : [`order of steps: ${oldOrder} → ${newOrder}`]),
    ...compare("", old.settings, current.settings),
  ];
  // The gRPC interface has fields that no manifest can set.
  return edits.length > 0 ? edits : compare("", before, after);
}

export function describeJobEdits(
  before: JobConfig__Output,
  pipeline: PipelineConfig__Output,
  settings: JobSettings,
): string[] {
  const optionsOf = (it: JobSettings): unknown => toJobOptions(pipeline.id, it, true);
  return [
    ...describeEdits(required(before.pipeline), pipeline),
    ...compare("", optionsOf(fromWireSettings(before.settings)), optionsOf(settings)),
  ];
}

function compare(path: string, before: unknown, after: unknown): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (before === undefined) return [`${path}: added ${formatValue(after)}`];
  if (after === undefined) return [`${path}: removed`];
  if (!isMap(before) || !isMap(after)) {
    return [`${path}: ${formatValue(before)} → ${formatValue(after)}`];
  }
  return Object.keys({ ...before, ...after }).flatMap((key) =>
    compare(path === "" ? key : `${path}.${key}`, before[key], after[key])
  );
}

function formatValue(value: unknown): string {
  const text = toFlow(value);
  return text.length <= MAX_SHOWN ? text : `${text.slice(0, MAX_SHOWN)}…`;
}

/** YAML in one line. */
function toFlow(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(toFlow).join(", ")}]`;
  if (isMap(value)) {
    const fields = Object.entries(value).map(([key, item]) => `${toFlow(key)}: ${toFlow(item)}`);
    return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
  }
  const isPlain = typeof value === "string" && /^([a-z_][\w./-]*|\d+(ms|[dhms]))$/i.test(value) &&
    !/^(true|false|null)$/i.test(value);
  return isPlain ? value : JSON.stringify(value);
}
