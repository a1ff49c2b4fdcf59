import { type NodeId, nodeId, RECORD_LIMITS } from "../../base/mod.ts";
import { type PipelineSpec, sourceNamesOf } from "../../model/pipeline/mod.ts";
import type { ReplicatedState } from "../../cluster/state/mod.ts";
import { PipelineRoutes } from "./pipeline_routes.ts";
import { sourceStagesFor } from "./source_route.ts";
import { PipelineChanges } from "./watch_changes.ts";

type CachedRoute = {
  readonly registrationId: string | undefined;
  readonly enabledIds: readonly string[];
  readonly allIds: readonly string[];
};

type CompiledPipeline = { readonly spec: PipelineSpec; readonly routes: PipelineRoutes };

/** The pipelines of the replicated state, compiled when they change. */
export class PipelineView {
  readonly #pipelines = new Map<string, CompiledPipeline>();
  /** By the names that their source stages select, and by id. */
  readonly #bySourceName = new Map<string, Map<string, PipelineRoutes>>();
  readonly #changes = new PipelineChanges();
  #fixedCount = 0;
  /** By source; valid until a pipeline or the source's registration changes. */
  readonly #cachedRoutes = new Map<string, CachedRoute>();

  /** Every `update` that finds a changed pipeline calls `onChange`. */
  constructor(private readonly onChange: (pipelineIds: readonly string[]) => void = () => {}) {}

  /** Whether some pipelines belong to one node. */
  get hasFixedNodes(): boolean {
    return this.#fixedCount > 0;
  }

  get(pipelineId: string): PipelineRoutes | undefined {
    return this.#pipelines.get(pipelineId)?.routes;
  }

  *all(): Generator<PipelineRoutes> {
    for (const { routes } of this.#pipelines.values()) yield routes;
  }

  /** Enabled pipelines that take the records of a source, in a stable order. */
  pipelinesOf(state: ReplicatedState, sourceId: string): readonly string[] {
    return this.#routeOf(state, sourceId).enabledIds;
  }

  /** As `pipelinesOf`, with disabled pipelines, which can still have a backlog. */
  allPipelinesOf(state: ReplicatedState, sourceId: string): readonly string[] {
    return this.#routeOf(state, sourceId).allIds;
  }

  #routeOf(state: ReplicatedState, sourceId: string): CachedRoute {
    const identity = state.services.get(sourceId);
    const registrationId = identity?.registrationId;
    const cached = this.#cachedRoutes.get(sourceId);
    if (cached !== undefined && cached.registrationId === registrationId) return cached;
    // Otherwise a service that registers with the id of a built-in source would draw its records to other pipelines.
    const names = identity === undefined || this.#isBuiltIn(sourceId)
      ? [sourceId]
      : [sourceId, identity.name];
    const candidates = names.flatMap((name) => [...this.#bySourceName.get(name)?.values() ?? []]);
    const specs = [...new Set(candidates)]
      .filter((routes) => sourceStagesFor(routes, sourceId, identity).length > 0)
      .map(({ spec }) => spec).sort((a, b) => a.id < b.id ? -1 : 1);
    const route = {
      registrationId,
      enabledIds: specs.filter(({ enabled }) => enabled).map(({ id }) => id),
      allIds: specs.map(({ id }) => id),
    };
    if (this.#cachedRoutes.size >= RECORD_LIMITS.cachedRoutes) this.#cachedRoutes.clear();
    // Unknown source ids must not fill the cache.
    if (specs.length > 0) this.#cachedRoutes.set(sourceId, route);
    else this.#cachedRoutes.delete(sourceId);
    return route;
  }

  #isBuiltIn(sourceId: string): boolean {
    return [...this.#bySourceName.get(sourceId)?.values() ?? []].some(({ spec }) =>
      spec.stages.some(({ stageType, builtin, selector }) =>
        stageType === "source" && builtin !== "" && selector.serviceName === sourceId
      )
    );
  }

  /** The node that has to own the partitions of a source; undefined for any. */
  nodeFor(state: ReplicatedState, sourceId: string): NodeId | undefined {
    if (!this.hasFixedNodes) return undefined;
    const { enabledIds, allIds } = this.#routeOf(state, sourceId);
    // The backlog of a disabled pipeline is delivered on its node too.
    for (const id of enabledIds.length > 0 ? enabledIds : allIds) {
      const node = this.get(id)?.spec.nodeId ?? 0;
      if (node > 0) return nodeId(node);
    }
    return undefined;
  }

  update({ pipelines }: ReplicatedState): void {
    const ids = this.#changes.take(pipelines) ??
      [...this.#pipelines.keys(), ...Array.from(pipelines.values(), ({ spec }) => spec.id)];
    const changed: string[] = [];
    for (const id of ids) {
      const spec = pipelines.get(id)?.spec;
      const current = this.#pipelines.get(id)?.spec;
      if (spec === current) continue;
      if (current !== undefined) this.#remove(current);
      if (spec !== undefined) this.#add(spec);
      changed.push(id);
    }
    if (changed.length === 0) return;
    this.#cachedRoutes.clear();
    this.onChange(changed);
  }

  #add(spec: PipelineSpec): void {
    const routes = new PipelineRoutes(spec);
    this.#pipelines.set(spec.id, { spec, routes });
    if (spec.nodeId > 0) this.#fixedCount++;
    for (const name of sourceNamesOf(spec)) {
      const readers = this.#bySourceName.getOrInsertComputed(name, () => new Map());
      readers.set(spec.id, routes);
    }
  }

  #remove(spec: PipelineSpec): void {
    this.#pipelines.delete(spec.id);
    if (spec.nodeId > 0) this.#fixedCount--;
    for (const name of sourceNamesOf(spec)) {
      const readers = this.#bySourceName.get(name);
      readers?.delete(spec.id);
      if (readers?.size === 0) this.#bySourceName.delete(name);
    }
  }
}
