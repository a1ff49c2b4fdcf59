import {
  isExactlyOnce,
  type PipelineSpec,
  reachableFrom,
  reversed,
  type Stage,
  stageGraph,
} from "../../../model/pipeline/mod.ts";
import { writtenOptions } from "../../../steps/options/parse_options.ts";
import type { SourceKind } from "../../../steps/step.ts";

/** Why a sink of the pipeline cannot have `exactlyOnce`. `kindOf` finds a built-in source. */
export function whyNotExactlyOnce(
  spec: PipelineSpec,
  sink: Stage,
  kindOf: (name: string) => SourceKind | undefined,
): string | undefined {
  const { stages, whenFull } = spec;
  const upstream = [...reachableFrom(reversed(stageGraph(spec)), [stages.indexOf(sink)])]
    .map((i) => stages[i] as Stage);
  for (const { stageType, builtin, config } of upstream) {
    const kind = stageType === "source" ? kindOf(builtin) : undefined;
    if (kind === undefined) continue;
    const written = writtenOptions(kind, config);
    if (kind.exactlyOnce !== undefined && !kind.exactlyOnce.renumbers?.(written)) continue;
    const what = kind.input(written) === "transient" ? "standard input" : `the source ${builtin}`;
    return `records of ${what} get new ids when they are read again, so a repeat cannot be ` +
      "recognized; use key instead";
  }
  if (whenFull === "dead_letter") {
    return "whenFull: dead_letter can make a dead letter of a record that is written; remove that option";
  }
  const targetOf = ({ builtin, config }: Stage) =>
    JSON.stringify([builtin, ...["url", "path", "table"].map((name) => config.get(name))]);
  const twin = stages.find((it) =>
    it !== sink && isExactlyOnce(it) && targetOf(it) === targetOf(sink)
  );
  return twin && `stage ${twin.id} writes to the same table; send both branches to one sink`;
}
