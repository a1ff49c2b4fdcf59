import type { FieldError } from "../../base/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { findStep } from "./steps.ts";

/**
 * Errors of HTTP sources whose path another of the `stored` pipelines has, enabled or not. A pipeline
 * keeps the paths with which it is stored.
 */
export function validatePushPaths(
  spec: PipelineSpec,
  stored: Iterable<{ readonly spec: PipelineSpec }>,
): FieldError[] {
  if (!hasPushPath(spec)) return [];
  const specs = Array.from(stored, (pipeline) => pipeline.spec);
  return spec.stages.flatMap((stage, i) => {
    const path = pathOf(spec, stage);
    if (path === undefined) return [];
    const owners = specs.filter((it) => it.stages.some((one) => pathOf(it, one) === path));
    if (owners[0] === undefined || owners.some(({ id }) => id === spec.id)) return [];
    const message = `${path} is the path of the pipeline ${owners[0].id}; set another path, ` +
      "or change or delete that pipeline first";
    return [{ path: `config.stages[${i}].config.path`, message }];
  });
}

/** The part of the table of pipelines that `findPathOwners` reads. */
type Table = {
  readonly size: number;
  readonly changeCount: number;
  storedSince(changeCount: number): readonly string[] | undefined;
  get(id: string): Stored | undefined;
  values(): Iterable<Stored>;
};

type Stored = { readonly spec: PipelineSpec };

/** A path keeps the pipelines that have had it, until the index is built again. */
type PathIndex = { readonly changeCount: number; readonly ids: Map<string, Set<string>> };

const INDEXES = new WeakMap<Table, PathIndex>();

/** The pipelines that may have a path of `spec`. It reads only those that have changed since the last call. */
export function findPathOwners(spec: PipelineSpec, table: Table): Stored[] {
  const known = INDEXES.get(table);
  const changed = known && known.ids.size <= 2 * table.size
    ? table.storedSince(known.changeCount)
    : undefined;
  const ids = known && changed ? known.ids : new Map<string, Set<string>>();
  for (const stored of changed?.flatMap((id) => table.get(id) ?? []) ?? table.values()) {
    for (const path of pathsOf(stored.spec)) {
      ids.set(path, (ids.get(path) ?? new Set<string>()).add(stored.spec.id));
    }
  }
  INDEXES.set(table, { changeCount: table.changeCount, ids });
  return pathsOf(spec).flatMap((path) => [...ids.get(path) ?? []]).flatMap((id) =>
    table.get(id) ?? []
  );
}

function pathsOf(spec: PipelineSpec): string[] {
  return spec.stages.flatMap((stage) => pathOf(spec, stage) ?? []);
}

export function hasPushPath(spec: PipelineSpec): boolean {
  return spec.stages.some((stage) => pathOf(spec, stage) !== undefined);
}

/** Undefined for other stages, and for a reference, whose value only a running source knows. */
function pathOf({ id }: PipelineSpec, { stageType, builtin, config }: Stage): string | undefined {
  return stageType === "source" ? findStep("source", builtin)?.push?.path(config, id) : undefined;
}
