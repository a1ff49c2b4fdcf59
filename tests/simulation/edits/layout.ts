/** A pipeline as its author sees it: what the stages do, without their ids. */
import { type CompiledPipeline, loadManifests } from "../../../lib/model/manifest/mod.ts";
import { MANIFEST_STEPS } from "../../../lib/engine/catalog/mod.ts";
import type { Random } from "../random.ts";

/** Each step appends its letter to the trail of a record. Those in upper case are services. */
export type Layout = { readonly steps: readonly string[]; readonly sinks: readonly string[] };

export const PIPELINE_ID = "p";

const STEPS = ["a", "b", "c", "D", "E", "F"];
const SINKS = ["erp", "archive", "search", "audit"];

export function drawLayout(random: Random): Layout {
  let layout: Layout = { steps: [], sinks: [random.pick(SINKS)] };
  for (let left = random.integer(2, 8); left > 0; left--) layout = edit(layout, random);
  return layout;
}

/** Adds, removes, moves or replaces a step or a sink, and at times several. */
export function edit({ steps, sinks }: Layout, random: Random): Layout {
  const change = (list: readonly string[], added: string | undefined, least: number) => {
    const kind = random.pick(["add", "add", "remove", "move", "replace"]);
    const at = random.integer(0, Math.max(1, list.length));
    const rest = kind === "add" ? list : list.toSpliced(at, 1);
    const item = kind === "move" ? list[at] : kind === "remove" ? undefined : added;
    const to = kind === "replace" ? at : random.integer(0, rest.length + 1);
    const changed = item === undefined ? rest : rest.toSpliced(to, 0, item);
    return changed.length < least || changed.length > 4 ? list : changed;
  };
  const unused = SINKS.filter((sink) => !sinks.includes(sink));
  const edited = random.chance(0.6)
    ? { steps: change(steps, random.pick(STEPS), 0), sinks }
    : { steps, sinks: change(sinks, unused.length > 0 ? random.pick(unused) : undefined, 1) };
  return random.chance(0.2) ? edit(edited, random) : edited;
}

/** As in a manifest. */
export type Stages = { readonly steps: readonly object[]; readonly sinks: readonly object[] };

export function compile(
  { steps, sinks }: Layout,
  description: string,
  extend = (stages: Stages) => stages,
): CompiledPipeline {
  const service = (name: string) => ({ grpc: { endpoint: `${name.toLowerCase()}:1` } });
  const content = JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: PIPELINE_ID, annotations: { description } },
    spec: {
      source: { service: "a" },
      ...extend({
        steps: steps.map((step) =>
          step === step.toUpperCase()
            ? service(step)
            : { set: { trail: `record.json.?trail.orValue("") + "${step}"` } }
        ),
        sinks: sinks.map(service),
      }),
      retry: { maxRetries: 0 },
    },
  });
  const { pipelines: [pipeline], errors } = loadManifests([{ name: "", content }], MANIFEST_STEPS);
  if (pipeline === undefined) throw new Error(JSON.stringify(errors));
  return pipeline;
}
