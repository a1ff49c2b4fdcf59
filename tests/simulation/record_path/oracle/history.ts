/** What sources, services and operators have seen. It contains nothing from the inside of a node. */
import type { Millis } from "../../../../lib/base/mod.ts";
import type { Invariant, SimulationView } from "../../invariant.ts";
import type { NodeProcess } from "../../machine.ts";
import type { Graph } from "../graph.ts";
import { type Item, itemKey, recordKey } from "../item.ts";

export type SentRecord = Item & {
  readonly isNumbered: boolean;
  /** Of a pushed record with a number. */
  sequence?: bigint;
  /** When it was pushed for the first time. */
  readonly sentAt: Millis;
  pushCount: number;
  /** When the first `accepted` or `duplicate` arrived. */
  ackedAt: Millis | undefined;
};

export type Letter = { readonly stageId: string; readonly error: string; readonly item: Item };

/** A period in which the replicated state had one version of a pipeline, or none. */
export type Version = {
  readonly graph: Graph | undefined;
  readonly isEnabled: boolean;
  readonly from: Millis;
  until: Millis;
};

export class PipelineHistory {
  readonly versions: Version[] = [
    { graph: undefined, isEnabled: false, from: -Infinity, until: Infinity },
  ];
  /** What the dead-letter sink has taken. */
  readonly sentLetters: Letter[] = [];
  /** What an operator has tried to discard. */
  readonly discardedLetters: Letter[] = [];
  /** Keys of the records that an operator has tried to replay by id. */
  readonly replayed = new Set<string>();
  hasReplayedAll = false;
  /** The committed offsets of the streams at the first replay of each record key; "" for a replay of all. */
  readonly offsetsAtReplay = new Map<string, ReadonlyMap<string, bigint>>();
  /** When a service last answered a call. */
  activeAt: Millis = 0;
  /** By stage and record key: the rank of the last success among all of the pipeline. */
  readonly ranks = new Map<string, Map<string, number>>();
  readonly #processed = new Set<string>();
  readonly #failures = new Set<string>();
  #rank = 0;

  constructor(readonly id: string, readonly now: () => Millis) {}

  get current(): Version {
    return this.versions.at(-1)!;
  }

  onActivity(): void {
    this.activeAt = this.now();
  }

  onProcessed(stageId: string, item: Item): void {
    this.#processed.add(`${stageId} ${itemKey(item)}`);
    const ranks = this.ranks.get(stageId) ?? new Map<string, number>();
    this.ranks.set(stageId, ranks.set(recordKey(item), ++this.#rank));
  }

  /** A service has refused the item, or a call with it alone got no response. */
  onFailed(stageId: string, item: Item): void {
    this.#failures.add(`${stageId} ${itemKey(item)}`).add(recordKey(item));
  }

  wasProcessed(stageId: string, item: Item): boolean {
    return this.#processed.has(`${stageId} ${itemKey(item)}`);
  }

  hasFailedAt(stageId: string, item: Item): boolean {
    return this.#failures.has(`${stageId} ${itemKey(item)}`);
  }

  /** Whether any part of the record has failed in any service. */
  hasFailed(record: Item): boolean {
    return this.#failures.has(recordKey(record));
  }
}

/** An invariant only to be notified. */
export class History implements Invariant {
  readonly name = "history";
  /** Of pushing sources, by stream and in order. */
  readonly streams = new Map<string, SentRecord[]>();
  /** By the description of their specification. */
  readonly graphs = new Map<string, Graph>();
  readonly pipelines: readonly PipelineHistory[];
  /** By stream: when it last got an owner in place of another. */
  readonly movedAt = new Map<string, Millis>();
  /** Whether a node has lost its record store, or the latest writes to it. */
  hasLostWrites = false;
  /** Whether a node has warned of a replay before the commit of its record. See `findSilentMiscount`. */
  hasReplayWarning = false;
  /** Called when a source has got acks. */
  onAcked = (): void => {};
  readonly #owners = new Map<string, number | undefined>();

  /** A restore replaces `world`. */
  constructor(public world: SimulationView, pipelineIds: readonly string[]) {
    this.pipelines = pipelineIds.map((id) => new PipelineHistory(id, () => this.world.now));
  }

  pipeline(id: string): PipelineHistory {
    return this.pipelines.find((pipeline) => pipeline.id === id)!;
  }

  /** Call before an operator asks for a replay. For `keys`, see `offsetsAtReplay`. */
  onReplay({ offsetsAtReplay }: PipelineHistory, keys: readonly string[]): void {
    const { offsets } = this.world.ledger.reference;
    const committed = new Map<string, bigint>();
    for (const stream of this.streams.keys()) {
      const [sourceId = "", partition] = stream.split("/");
      committed.set(stream, offsets.get(sourceId)?.get(Number(partition))?.offset ?? 0n);
    }
    for (const key of keys) if (!offsetsAtReplay.has(key)) offsetsAtReplay.set(key, committed);
  }

  onLog(_process: NodeProcess, message: string): void {
    this.hasReplayWarning ||= message.includes("their replay counts twice");
  }

  onCommit(): void {
    const { now, ledger: { reference }, coverage } = this.world;
    for (const { id, current, versions } of this.pipelines) {
      const spec = reference.pipelines.get(id)?.spec;
      const [graph, isEnabled] = [spec && this.graphs.get(spec.description), !!spec?.enabled];
      if (graph === current.graph && isEnabled === current.isEnabled) continue;
      current.until = now;
      versions.push({ graph, isEnabled, from: now, until: Infinity });
      if (graph === undefined) coverage.count("pipelines deleted");
    }
    for (const stream of this.streams.keys()) {
      const [sourceId = "", partition] = stream.split("/");
      const { owner } = reference.offsets.ownership(sourceId, Number(partition));
      if (this.#owners.has(stream) && this.#owners.get(stream) !== owner) {
        this.movedAt.set(stream, now);
        coverage.count("partitions moved");
      }
      if (owner !== undefined) this.#owners.set(stream, owner);
    }
  }
}
