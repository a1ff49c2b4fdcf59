import type { PipelineEntry, SidecarEntry } from "./assignment_entries.ts";

/** Finds the pipelines and sidecars that match by service key. */
export class AssignmentIndex {
  readonly #sidecars = new Map<string, SidecarEntry>();
  readonly #pipelines = new Map<string, PipelineEntry>();
  readonly #pipelinesByKey = new Map<string, Set<PipelineEntry>>();
  /** Sidecars with a local service of the key, healthy or not. */
  readonly #sidecarsByKey = new Map<string, Set<SidecarEntry>>();
  /** Sidecars that other sidecars may send to. */
  readonly #hostsByKey = new Map<string, Set<SidecarEntry>>();

  getSidecar(sidecarId: string): SidecarEntry | undefined {
    return this.#sidecars.get(sidecarId);
  }

  getPipeline(pipelineId: string): PipelineEntry | undefined {
    return this.#pipelines.get(pipelineId);
  }

  pipelines(): Iterable<PipelineEntry> {
    return this.#pipelines.values();
  }

  /** Pipelines with a stage of this key. */
  pipelinesWith(key: string): Iterable<PipelineEntry> {
    return this.#pipelinesByKey.get(key) ?? [];
  }

  hostsOf(key: string): Iterable<SidecarEntry> {
    return this.#hostsByKey.get(key) ?? [];
  }

  isHosted(key: string): boolean {
    return this.#hostsByKey.has(key);
  }

  addPipeline(pipeline: PipelineEntry): void {
    this.#pipelines.set(pipeline.id, pipeline);
    for (const key of pipeline.stageKeys) addTo(this.#pipelinesByKey, key, pipeline);
  }

  removePipeline(pipeline: PipelineEntry): void {
    this.#pipelines.delete(pipeline.id);
    for (const key of pipeline.stageKeys) removeFrom(this.#pipelinesByKey, key, pipeline);
  }

  addSidecar(sidecar: SidecarEntry): void {
    this.#sidecars.set(sidecar.sidecarId, sidecar);
    for (const [key, target] of sidecar.localTargets) {
      addTo(this.#sidecarsByKey, key, sidecar);
      const isHost = target !== undefined && sidecar.remoteTarget !== undefined;
      if (isHost) addTo(this.#hostsByKey, key, sidecar);
    }
  }

  /** Call before the entry's targets change. */
  removeSidecar(sidecar: SidecarEntry): void {
    this.#sidecars.delete(sidecar.sidecarId);
    for (const key of sidecar.localTargets.keys()) {
      removeFrom(this.#sidecarsByKey, key, sidecar);
      removeFrom(this.#hostsByKey, key, sidecar);
    }
  }

  /** The sidecars that the pipeline is assigned to. */
  sidecarsFor(pipeline: PipelineEntry): Set<SidecarEntry> {
    const sidecars = new Set<SidecarEntry>();
    for (const key of pipeline.stageKeys) {
      for (const sidecar of this.#sidecarsByKey.get(key) ?? []) sidecars.add(sidecar);
    }
    return sidecars;
  }

  /** The pipelines that are assigned to the sidecar. */
  pipelinesFor(sidecar: SidecarEntry): Set<PipelineEntry> {
    const pipelines = new Set<PipelineEntry>();
    for (const key of sidecar.localTargets.keys()) {
      for (const pipeline of this.#pipelinesByKey.get(key) ?? []) pipelines.add(pipeline);
    }
    return pipelines;
  }
}

function addTo<T>(index: Map<string, Set<T>>, key: string, item: T): void {
  const found = index.get(key);
  if (found === undefined) index.set(key, new Set([item]));
  else found.add(item);
}

function removeFrom<T>(index: Map<string, Set<T>>, key: string, item: T): void {
  const found = index.get(key);
  if (found === undefined) return;
  found.delete(item);
  if (found.size === 0) index.delete(key);
}
