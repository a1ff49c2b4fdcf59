import { type NodeId, nodeId, RECORD_LIMITS } from "../../base/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type { ReplicatedState } from "../../cluster/state/mod.ts";
import { PipelineRoutes } from "./pipeline_routes.ts";
import { sourceStagesFor } from "./source_route.ts";
import { ChangeDetector } from "./watch_changes.ts";

type CachedRoute = {
  readonly registrationId: string | undefined;
  readonly enabledIds: readonly string[];
  readonly allIds: readonly string[];
};

type CompiledPipeline = { readonly spec: PipelineSpec; readonly routes: PipelineRoutes };

/** The pipelines of the replicated state, compiled when they change. */
export class PipelineView {
  #pipelines = new Map<string, CompiledPipeline>();
  /** By the names that their source stages select. */
  #bySourceName = new Map<string, readonly { readonly routes: PipelineRoutes }[]>();
  readonly #changes = new ChangeDetector();
  /** Whether some pipelines belong to one node. */
  hasFixedNodes = false;
  /** By source; valid until a pipeline or the source's registration changes. */
  readonly #cachedRoutes = new Map<string, CachedRoute>();

  /** Every `update` that finds a changed pipeline calls `onChange`. */
  constructor(private readonly onChange: () => void = () => {}) {}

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
    const names = identity === undefined ? [sourceId] : [sourceId, identity.name];
    const candidates = names.flatMap((name) => this.#bySourceName.get(name) ?? []);
    const specs = [...new Set(candidates.map(({ routes }) => routes))]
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

  update(state: ReplicatedState): void {
    if (!this.#changes.hasChanged(state.pipelines)) return;
    const pipelines = new Map<string, CompiledPipeline>();
    let hasChanged = false;
    for (const { spec } of state.pipelines.values()) {
      const current = this.#pipelines.get(spec.id);
      const isSame = current !== undefined && current.spec === spec;
      pipelines.set(spec.id, isSame ? current : { spec, routes: new PipelineRoutes(spec) });
      hasChanged ||= !isSame;
    }
    hasChanged ||= pipelines.size !== this.#pipelines.size;
    if (!hasChanged) return;
    this.#pipelines = pipelines;
    const sources = [...this.all()].flatMap((routes) =>
      routes.spec.stages.filter(({ stageType }) => stageType === "source")
        .map(({ selector }) => ({ name: selector.serviceName, routes }))
    );
    this.#bySourceName = Map.groupBy(sources, ({ name }) => name);
    this.hasFixedNodes = [...pipelines.values()].some(({ spec }) => spec.nodeId > 0);
    this.#cachedRoutes.clear();
    this.onChange();
  }
}
