import type { Millis } from "../../../../lib/base/mod.ts";
import {
  chainBefore,
  DEAD_LETTER_SINK,
  GENERATE,
  GENERATED_COUNT,
  type Graph,
  isService,
  kindOf,
  outputsOf,
  sourceOf,
  walk,
} from "../graph.ts";
import { type Item, recordKey } from "../item.ts";
import type { History, PipelineHistory, SentRecord, Version } from "./history.ts";

/**
 * What a pipeline has promised for each record, and what excuses it. The checks make no exception of their
 * own: a change of the guarantees is a change of this class.
 */
export class Promises {
  /** How long a node can act on an outdated pipeline. */
  readonly #lagMs: Millis;

  constructor(readonly history: History, readonly pipeline: PipelineHistory) {
    this.#lagMs = history.world.settings.ownerTimeout + 500;
  }

  /** All records that can have entered the pipeline, by stream and in order. */
  streams(): SentRecord[][] {
    const { versions } = this.pipeline;
    const sources = versions.flatMap(({ graph }) => graph?.sources ?? []);
    const pushed = [...this.history.streams]
      .filter(([stream]) => sources.includes(sourceOf({ stream }))).map(([, records]) => records);
    const generating = versions.filter(({ graph }) => graph?.sources.includes(GENERATE));
    const generated = Map.groupBy(generating, ({ graph }) => graph!.generated);
    return [
      ...pushed,
      ...Array.from(
        generated,
        ([stream, [first]]) =>
          Array.from({ length: GENERATED_COUNT }, (_, i) => ({
            ...{ stream, n: i + 1, part: 0, isNumbered: true, pushCount: 1 },
            ...{ sentAt: first!.from, ackedAt: undefined },
          })),
      ),
    ];
  }

  /** Whether the record was acknowledged for this pipeline, and nothing excuses its loss. */
  isOwed(record: SentRecord): boolean {
    const { stream, sentAt, ackedAt } = record;
    // A built-in source owes all its records, unless its pipeline is deleted.
    if (sourceOf(record) === GENERATE) return stream === this.pipeline.current.graph?.generated;
    if (ackedAt === undefined) return false;
    // A new owner accepts the record again, for the pipelines that are enabled then.
    const until = Math.max(ackedAt, this.#hasMoved(record) ? Infinity : 0);
    return this.#versions(sentAt, until).every(({ isEnabled }) => isEnabled);
  }

  /** How often the ledger must count it. The ledger of a pipeline that is created again starts at 0. */
  minCount(record: SentRecord): number {
    return Number(this.isOwed(record) && !this.wasDeleted(record));
  }

  /** How often the ledger may count it. A new owner does not know the keys of finished records. */
  maxCount(record: SentRecord): number {
    // A dead letter that its node has just replayed can come back from its copy, and then counts again.
    if (this.history.hasLostWrites && this.mayBeReplayed(record)) return Infinity;
    // A new pipeline accepts the replay of an inherited dead letter, and its record if that moves before its commit.
    const inherited = Number(
      this.wasDeleted(record) && this.mayBeReplayed(record) && this.#hasMoved(record),
    );
    return inherited + (!record.isNumbered && this.#hasMoved(record) ? record.pushCount + 1 : 1);
  }

  /** Whether its replay can count as delivered on two nodes, which lowers the count of dead letters. */
  mayBeReplayedTwice(record: SentRecord): boolean {
    return this.mayBeReplayed(record) &&
      this.#mayBeReplayedEarly(record) && this.#hasMoved(record);
  }

  /** Whether its replay can find both the ways to its stage and those from it edited. */
  mayHaveLostItsPlace(record: SentRecord, stageId: string): boolean {
    return this.mayBeReplayed(record) && this.#isEditedBefore(record, stageId) &&
      this.#isEditedAfter(record, stageId);
  }

  /** The chains of steps that a replay of the item can pass before the stage at which it was a dead letter. */
  replayPathsTo(record: SentRecord, stageId: string, item: Item): string[][] {
    const { pipeline } = this;
    if (!this.mayBeReplayed(record) || !this.#isEditedBefore(record, stageId)) return [];
    const graphs = this.graphsOf(record);
    const mayHaveOverflowed = isService(stageId) && !pipeline.wasProcessed(stageId, item) &&
      graphs.some(({ overflows }) => overflows);
    const hasFailed = pipeline.hasFailedAt(stageId, item) || outputsOf(stageId, item) === undefined;
    if (!hasFailed && !mayHaveOverflowed) return [];
    const paths = graphs.flatMap((graph) => {
      const chain = chainBefore(graph, stageId).filter((id) => !graph.sources.includes(id));
      return chain.map((_, i) => chain.slice(i));
    });
    return [...new Map(paths.map((path) => [path.join(), path])).values()];
  }

  /** Whether its replay can find the stage removed. */
  mayHaveLostItsStage(record: SentRecord, stageId: string): boolean {
    const isRemoved = this.wasDeleted(record) ||
      this.graphsOf(record).some(({ sources, stages }) =>
        !sources.includes(stageId) && stages.every(({ id }) => id !== stageId)
      );
    return isRemoved && this.mayBeReplayed(record);
  }

  /** Whether the pipeline has taken the record's source ever since the record was sent. */
  mustAccept(record: SentRecord): boolean {
    return this.#versions(record.sentAt, Infinity)
      .every(({ isEnabled, graph }) => isEnabled && graph?.sources.includes(sourceOf(record)));
  }

  /** The list has the last dead letters of an absent node, although the next owner has their records. */
  isDeadIfListed(record: SentRecord): boolean {
    const { world } = this.history;
    const hasLostMember = world.ledger.members.some(({ id, voter }) =>
      voter && world.machineOf(id)!.isOff
    );
    return this.maxCount(record) === 1 && !hasLostMember;
  }

  /** The versions of the pipeline that can have handled the record. */
  graphsOf({ sentAt }: SentRecord): Graph[] {
    return [...new Set(this.#versions(sentAt, Infinity).flatMap(({ graph }) => graph ?? []))];
  }

  /** Whether the record must not reach the stage behind a later one for the last time. */
  keepsItsPlace(record: SentRecord, stageId: string): boolean {
    if (!this.isOwed(record) || this.mayBeReplayed(record)) return false;
    if (kindOf(stageId) === "sink" && this.#mayBeRerouted(record, stageId)) return false;
    // Records without a number do not wait for those of an earlier owner.
    if (!record.isNumbered && this.#hasMoved(record)) return false;
    return this.graphsOf(record).every(({ stages }) =>
      stages.every(({ id, isOrdered }) => id !== stageId || isOrdered)
    );
  }

  /** Whether the record, unless it is a dead letter, comes to the stage again behind an earlier one. */
  comesAgain(record: SentRecord, stageId: string): boolean {
    return this.keepsItsPlace(record, stageId) && !this.pipeline.hasFailed(record) &&
      this.graphsOf(record).every((graph) => walk(graph, record).reached.has(stageId));
  }

  /** How often an item may reach a stage, or fail there, without a crash: joins and repeated splits bring equal ones. */
  maxArrivals(item: Item, stageId: string, isFailure: boolean): number {
    const record = this.streams().flat().find((it) => recordKey(it) === recordKey(item));
    if (record === undefined || this.mayBeReplayed(record)) return Infinity;
    if (this.#mayBeReshaped(record, stageId)) return Infinity;
    // After an edit of its input, a stage gets a record that it has refused again.
    if (isFailure && this.#isEditedBefore(record, stageId)) return Infinity;
    const counts = this.graphsOf(record).map((graph) =>
      walk(graph, record).arrivals.filter((it) => it.stageId === stageId && it.part === item.part)
        .length
    );
    return Math.max(1, ...counts);
  }

  /** The dead-letter sink has an order if another stage has one. */
  mayBeOrdered(stageId: string): boolean {
    return this.pipeline.versions.flatMap(({ graph }) => graph?.stages ?? [])
      .some(({ id, isOrdered }) => isOrdered && (id === stageId || stageId === DEAD_LETTER_SINK));
  }

  mayBeReplayed(record: SentRecord): boolean {
    const { pipeline } = this;
    if (pipeline.replayed.has(recordKey(record))) return true;
    return pipeline.hasReplayedAll && this.mayHaveFailed(record);
  }

  /** Whether a service, an expression or an overflow can have made it a dead letter. */
  mayHaveFailed(record: SentRecord): boolean {
    return this.pipeline.hasFailed(record) ||
      this.graphsOf(record).some((it) => it.overflows || walk(it, record).failed.size > 0);
  }

  /** Whether the pipeline was deleted after the record was sent. */
  wasDeleted({ sentAt }: SentRecord): boolean {
    return this.#versions(sentAt, Infinity)
      .some(({ graph, from }) => graph === undefined && from > -Infinity);
  }

  /** An edit can lead a waiting record to a sink that has written later ones, which it does not get again. */
  #mayBeRerouted(record: SentRecord, sinkId: string): boolean {
    if (!this.#isEditedBefore(record, sinkId)) return false;
    return this.pipeline.hasFailed(record) || this.#mayBeReshaped(record, sinkId) ||
      this.graphsOf(record).some((graph) => !walk(graph, record).reached.has(sinkId));
  }

  /** An edit can change the parts in which a waiting record reaches a sink. */
  #mayBeReshaped(record: SentRecord, sinkId: string): boolean {
    return this.#isEditedBefore(record, sinkId) && this.graphsOf(record).some((graph) => {
      const arrivals = walk(graph, record).arrivals.filter(({ stageId }) => stageId === sinkId);
      return arrivals.length > 1 || arrivals.some(({ part }) => part > 0);
    });
  }

  /** Whether the ways to a stage differ between the versions that can have handled the record. */
  #isEditedBefore(record: SentRecord, stageId: string): boolean {
    const ways = this.graphsOf(record).map(({ edges }) => {
      const ids = new Set([stageId]);
      for (const id of ids) for (const { from, to } of edges) if (to === id) ids.add(from);
      const leaving = edges.filter(({ from }) => ids.has(from));
      const own = leaving.filter(({ to, when }) => ids.has(to) || when === "fragile");
      return own.map((edge) => JSON.stringify(edge)).sort().join();
    });
    return new Set(ways).size > 1;
  }

  #isEditedAfter(record: SentRecord, stageId: string): boolean {
    const ways = this.graphsOf(record).map(({ edges }) => {
      const ids = new Set([stageId]);
      for (const id of ids) for (const { from, to } of edges) if (from === id) ids.add(to);
      const own = edges.filter(({ from }) => ids.has(from));
      return own.map(({ from, to }) => `${from} ${to}`).sort().join();
    });
    return new Set(ways).size > 1;
  }

  /** Whether an operator has asked for its replay before its commit. Only a pushed number can disprove that. */
  #mayBeReplayedEarly(record: SentRecord): boolean {
    const { stream, sequence } = record;
    return [recordKey(record), ""].some((key) => {
      const offsets = this.pipeline.offsetsAtReplay.get(key);
      if (offsets === undefined) return false;
      return sequence === undefined || sequence > (offsets.get(stream) ?? 0n);
    });
  }

  #hasMoved({ stream, sentAt }: SentRecord): boolean {
    return (this.history.movedAt.get(stream) ?? -Infinity) >= sentAt - this.#lagMs;
  }

  #versions(from: Millis, until: Millis): Version[] {
    return this.pipeline.versions.filter((it) =>
      it.until >= from - this.#lagMs && it.from <= until
    );
  }
}
