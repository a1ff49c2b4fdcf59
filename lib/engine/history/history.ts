import { HISTORY_LIMITS, type Millis } from "../../base/mod.ts";
import { type Pipeline, WHOLE_PIPELINE } from "../../cluster/state/mod.ts";
import {
  addEvent,
  eventOf,
  findChanges,
  type HistoryEvent,
  type KnownPipeline,
  toKnown,
} from "./events.ts";
import {
  COUNTS,
  FIELDS,
  type HistoryPoint,
  MINUTE_MS,
  type PipelineHistory,
  type Values,
} from "./pipeline_history.ts";

export const MINUTES = 60;
const HOUR_MS = MINUTES * MINUTE_MS;

type Block = { readonly stageId: string; readonly message: string; readonly at: Millis };

/** A pipeline on this node. Its counts are the totals of the ledger. */
export type Reading = Values & { readonly blocks: readonly Block[] };

export type Hour = {
  /** Hours since 1970. */
  readonly number: number;
  /** By minute. */
  readonly sampledMs: Float32Array;
  /** `FIELDS` of each minute, by pipeline; without pipelines that have only zeros. */
  readonly values: Map<string, Float32Array>;
};

export type Track = { known: KnownPipeline; readonly events: HistoryEvent[] };

/** All that outlives a restart. */
export type SavedHistory = {
  readonly hours: Map<number, Hour>;
  readonly tracks: Map<string, Track>;
  readonly nodeEvents: HistoryEvent[];
};

/** The history of the pipelines on one node. Times are arguments. */
export class History {
  /** What has changed since `takeChanges`. */
  #changes = { hours: new Set<Hour>(), hasEvents: false };
  #readings: ReadonlyMap<string, Reading> | undefined;
  /** Pipelines that the replicated state has had as they are known, since the start. */
  readonly #current = new Set<string>();

  constructor(
    private readonly nodeId: number,
    readonly saved: SavedHistory = { hours: new Map(), tracks: new Map(), nodeEvents: [] },
  ) {}

  takeChanges(): { readonly hours: ReadonlySet<Hour>; readonly hasEvents: boolean } {
    const changes = this.#changes;
    this.#changes = { hours: new Set(), hasEvents: false };
    return changes;
  }

  addNodeEvent(type: "node_started" | "node_stopped", now: Millis): void {
    this.#add(this.saved.nodeEvents, eventOf(type, now, { nodeId: this.nodeId }));
  }

  /** Until `isCaughtUp`, a starting node may see pipelines as they were before, or not at all. */
  observe(pipelines: Iterable<Pipeline>, now: Millis, isCaughtUp: boolean): void {
    const { tracks } = this.saved;
    const byId = new Map(Array.from(pipelines, (pipeline) => [pipeline.spec.id, pipeline]));
    for (const [id, { known }] of tracks) {
      const pipeline = byId.get(id);
      const isBehind = (pipeline?.modifiedRevision ?? -1) < known.revision;
      if (isBehind && !isCaughtUp && !this.#current.has(id)) byId.delete(id);
      else if (pipeline?.createdAt !== known.createdAt) this.forget(id);
    }
    for (const [id, pipeline] of byId) {
      const track = tracks.get(id);
      if (track === undefined && tracks.size >= HISTORY_LIMITS.pipelines) continue;
      this.#current.add(id);
      if (track?.known.revision === pipeline.modifiedRevision) continue;
      const events = track?.events ?? [];
      for (const event of findChanges(track?.known, pipeline, now)) this.#add(events, event);
      tracks.set(id, { known: toKnown(pipeline), events });
    }
  }

  /** Adds what has happened in the `elapsedMs` since the previous sample. The first one adds no counts. */
  sample(readings: ReadonlyMap<string, Reading>, now: Millis, elapsedMs: Millis): void {
    const previous = this.#readings;
    this.#readings = readings;
    const hour = this.#hourAt(now);
    const minute = Math.floor(now / MINUTE_MS) % MINUTES;
    hour.sampledMs[minute]! += elapsedMs;
    this.#changes.hours.add(hour);
    for (const [id, reading] of readings) {
      const track = this.saved.tracks.get(id);
      if (track === undefined) continue;
      const before = previous?.get(id);
      this.#noteBlocks(track, before?.blocks ?? [], reading.blocks, now);
      for (const [i, field] of FIELDS.entries()) {
        const isCount = i < COUNTS.length;
        const base = previous === undefined ? reading[field] : before?.[field] ?? 0;
        // A count drops when records are handed over to another node, or replayed.
        const value = isCount ? reading[field] - base : reading[field];
        if (value <= 0) continue;
        const values = hour.values.get(id) ?? new Float32Array(MINUTES * FIELDS.length);
        hour.values.set(id, values);
        const at = minute * FIELDS.length + i;
        values[at] = isCount ? values[at]! + value : Math.max(values[at]!, value);
      }
    }
  }

  /** From the minute of `from` on. */
  read(pipelineId: string, from: Millis): PipelineHistory {
    const { hours, tracks, nodeEvents } = this.saved;
    const track = tracks.get(pipelineId);
    if (track === undefined) {
      return { isRecorded: tracks.size < HISTORY_LIMITS.pipelines, points: [], events: [] };
    }
    const start = Math.max(from, Math.floor(track.known.createdAt));
    const points: HistoryPoint[] = [];
    for (const hour of [...hours.values()].sort((a, b) => a.number - b.number)) {
      const values = hour.values.get(pipelineId);
      for (const [minute, sampledMs] of hour.sampledMs.entries()) {
        const at = hour.number * HOUR_MS + minute * MINUTE_MS;
        if (sampledMs === 0 || at + MINUTE_MS <= start) continue;
        const entries = FIELDS.map((field, i) => [
          field,
          Math.round(values?.[minute * FIELDS.length + i] ?? 0),
        ]);
        points.push({ at, sampledMs: Math.ceil(sampledMs), ...Object.fromEntries(entries) });
      }
    }
    const events = [...track.events, ...nodeEvents].filter(({ at }) => at >= start);
    return { isRecorded: true, points, events };
  }

  /** What only this node knows of the pipeline; undefined if there is nothing. */
  readOwn(pipelineId: string): PipelineHistory | undefined {
    const { hours, tracks } = this.saved;
    const events = tracks.get(pipelineId)?.events.filter(({ nodeId }) => nodeId !== 0) ?? [];
    const hasValues = hours.values().some(({ values }) => values.has(pipelineId));
    if (!hasValues && events.length === 0) return undefined;
    const points = this.read(pipelineId, 0).points.filter((it) =>
      FIELDS.some((name) => it[name] > 0)
    );
    return { isRecorded: true, points, events };
  }

  /** Adds the result of `readOwn` on another node. */
  adopt(pipelineId: string, { points, events }: PipelineHistory): void {
    const track = this.saved.tracks.get(pipelineId);
    if (track === undefined) return;
    for (const point of points) {
      const hour = this.#openHour(Math.floor(point.at / HOUR_MS));
      const minute = Math.floor(point.at / MINUTE_MS) % MINUTES;
      const values = hour.values.get(pipelineId) ?? new Float32Array(MINUTES * FIELDS.length);
      hour.values.set(pipelineId, values);
      hour.sampledMs[minute] ||= point.sampledMs;
      this.#changes.hours.add(hour);
      for (const [i, field] of FIELDS.entries()) {
        const at = minute * FIELDS.length + i;
        values[at] = field === "lagMs"
          ? Math.max(values[at]!, point[field])
          : values[at]! + point[field];
      }
    }
    for (const event of events) this.#add(track.events, event);
    track.events.sort((a, b) => a.at - b.at);
  }

  #noteBlocks(track: Track, before: readonly Block[], blocks: readonly Block[], now: Millis): void {
    const { nodeId } = this;
    const has = (list: readonly Block[], id: string) => list.some((it) => it.stageId === id);
    for (const { stageId } of before) {
      // A paused stage does not try, so it is unknown whether the cause is gone.
      const isPaused = track.known.pauses.some(([id]) => id === WHOLE_PIPELINE || id === stageId);
      if (isPaused || has(blocks, stageId)) continue;
      this.#add(track.events, eventOf("unblocked", now, { nodeId, stageId }));
    }
    for (const block of blocks) {
      if (has(before, block.stageId)) continue;
      this.#add(track.events, eventOf("blocked", block.at || now, { nodeId, ...block }));
    }
  }

  #add(events: HistoryEvent[], event: HistoryEvent): void {
    const start = event.at - HISTORY_LIMITS.hours * HOUR_MS;
    while ((events[0]?.at ?? Infinity) < start) events.shift();
    addEvent(events, event);
    this.#changes.hasEvents = true;
  }

  forget(id: string): void {
    this.saved.tracks.delete(id);
    this.#current.delete(id);
    this.#changes.hasEvents = true;
    for (const hour of this.saved.hours.values()) {
      if (hour.values.delete(id)) this.#changes.hours.add(hour);
    }
  }

  #hourAt(now: Millis): Hour {
    const { hours } = this.saved;
    const number = Math.floor(now / HOUR_MS);
    // Also those of a clock that was ahead.
    for (const other of hours.keys()) {
      if (other > number + 1 || other < number - HISTORY_LIMITS.hours) hours.delete(other);
    }
    return this.#openHour(number);
  }

  #openHour(number: number): Hour {
    const { hours } = this.saved;
    return hours.getOrInsertComputed(
      number,
      () => ({ number, sampledMs: new Float32Array(MINUTES), values: new Map() }),
    );
  }
}
