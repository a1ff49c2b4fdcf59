/** The rows and the cursor of each table of a job, for the history of a scheduled one. */
import { findStep } from "../../engine/catalog/mod.ts";
import type { Load, LoadResult } from "../../loads/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { fromStageConfig } from "../../steps/mod.ts";
import type { JobNode } from "./job_node.ts";
import type { PipelineResult, TableRows } from "./job_options.ts";

/** A source of several tables counts each of them. Other pipelines have one entry for their targets, and one for each bad file. */
export function listTableRows(
  node: JobNode,
  pipelines: readonly PipelineResult[],
  loads: readonly Load[],
  isFinished: boolean,
): TableRows[] {
  return node.specs.flatMap((spec) => {
    const own = loads.filter(({ source }) => source.spec.id === spec.id);
    const results = own.flatMap(listResults);
    const hasTables = own.some(({ source }) => source.reads === "tables" || source.rules.syncs);
    if (hasTables && results.length > 0) return results;
    const { delivered: rows = 0, dead = 0 } = pipelines.find(({ id }) => id === spec.id) ?? {};
    const files = own.filter(({ source }) => source.reads === "files").flatMap(listResults);
    const { failed = [], loaded = [] } = Object.groupBy(
      files,
      (it) => it.action === "failed" ? "failed" : "loaded",
    );
    const cursor = [
      ...results.flatMap((it) => it.cursor ?? []),
      ...isFinished ? loaded.slice(-1).map(({ name }) => name) : [],
      ...describePositions(node, spec),
    ].join("; ");
    const action = !isFinished ? "failed" : rows > 0 ? "written" : "unchanged";
    return [{ name: nameTargets(spec, own), action, rows, dead, cursor }, ...failed];
  });
}

function listResults({ report, list }: Load): (LoadResult & Pick<TableRows, "cursor">)[] {
  const tables = list?.kept.isStarted ? list.kept.list.ofKind("table") : [];
  const cursors = new Map(tables.map(({ name, position }) => [name, position?.join(", ")]));
  return Array.from(report.results.values(), (it) => ({ ...it, cursor: cursors.get(it.name) }));
}

function nameTargets({ stages }: PipelineSpec, loads: readonly Load[]): string {
  const planned = loads.flatMap(({ report }) => report.plans.flatMap(({ tables }) => tables));
  const names = new Set(planned.map(({ name }) => name).filter(Boolean));
  const sinks = stages.filter(({ stageType }) => stageType === "sink").map(({ id }) => id);
  return (names.size > 0 ? [...names] : sinks).join(", ");
}

function describePositions({ plane }: JobNode, { stages }: PipelineSpec): string[] {
  return stages.filter(({ stageType }) => stageType === "source").flatMap(
    ({ builtin, config, selector }) => {
      const position = plane.localState.offsets.get(selector.serviceName)?.get(0)?.position;
      const describe = findStep("source", builtin)?.describePosition;
      return (position && describe?.(position.bytes, fromStageConfig(config))) ?? [];
    },
  );
}
