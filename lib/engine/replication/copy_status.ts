import type { RunPart, SourceState } from "../buffer/mod.ts";
import { isOnTwoDisks, publicSourceOf } from "../../cluster/state/mod.ts";
import type { Reliance } from "./nodes/messages.ts";
import type { OwnerDriver } from "./owner_driver.ts";
import type { ReplayedLetters } from "./letters/replayed_letters.ts";
import type { Verification } from "./verification.ts";
import type { CopyParts } from "../copy_parts.ts";

export type CopyStatusOptions = CopyParts & {
  readonly driver: OwnerDriver;
  readonly replayed: ReplayedLetters;
  readonly verification: Pick<Verification, "isDone">;
};

/** `hasCopies`: whether copies are turned on for their log. */
type UncopiedParts = { readonly parts: Iterable<RunPart>; readonly hasCopies: boolean };

/** Says what of this node is on one disk, by pipeline. */
export class CopyStatus {
  constructor(private readonly options: CopyStatusOptions) {}

  /**
   * Counts acknowledged records that wait, and dead letters, without a copy. A pipeline whose acks wait for a
   * copy has an entry too. A pipeline with none of these counts its finished records: until their commit, the
   * ledger and the idempotency keys survive only in their copies.
   *
   * Empty on a single node. Costs O(partitions + uncopied records).
   */
  countUncopied(pipelineId?: string): ReadonlyMap<string, number> {
    const { holders, placement, driver, replayed } = this.options;
    const counts = new Map<string, number>();
    const add = (id: string, count: () => number) => {
      if ((pipelineId ?? id) === id) counts.set(id, (counts.get(id) ?? 0) + count());
    };
    if (holders.all.length === 0 && !placement.hasWorkers) return counts;
    driver.updateNodes();
    const uncommitted = new Map<string, number>();
    for (const { parts, hasCopies } of this.#uncopiedParts()) {
      for (const { run, from, to } of parts) {
        if (!run.isStored) continue;
        const isAccepted = !run.awaitsCopy && !run.provisional;
        run.audience.pipelineIds.forEach((id, slot) => {
          add(id, () => isAccepted ? run.countWaiting(slot, from, to) : 0);
          if (isAccepted && hasCopies) uncommitted.set(id, (uncommitted.get(id) ?? 0) + to - from);
        });
      }
    }
    // With one voter, dead letters stay on one disk, so they would keep a warning up for ever.
    const letters = placement.isWanted && holders.hasTwoVoters
      ? replayed.withOwn.deadLetterCounts(pipelineId)
      : [];
    if (letters.length > 0 && !(placement.isOn && this.#areLettersCopied())) {
      for (const it of letters) add(it.pipelineId, () => it.count);
    }
    for (const [id, count] of uncommitted) if (counts.get(id) === 0) counts.set(id, count);
    return counts;
  }

  /** Costs O(partitions). With a pipeline, only its entry is complete. */
  reliances(only?: string): ReadonlyMap<string, readonly Reliance[]> {
    const { plane: { localState }, buffer, pipelines, holders, driver, replayed } = this.options;
    const found = new Map<string, Reliance[]>();
    driver.updateNodes();
    const { peers } = holders;
    if (peers.length === 0) return found;
    const add = (id: string, places: ReadonlySet<unknown>, count: number) => {
      const holders = peers.filter(({ nodeId }) => places.has(nodeId))
        .map(({ nodeId, since }) => ({ nodeId, since }));
      if (holders.length > 0 && count > 0) {
        found.set(id, [...found.get(id) ?? [], { holders, count }]);
      }
    };
    const countWaiting = (id: string): number => {
      const { waiting, replays } = buffer.peekBacklog(id);
      return waiting - replays.waiting;
    };
    const byPipeline = new Map<string, ReadonlySet<unknown>>();
    const uncommitted = new Map<string, number>();
    for (const source of this.#copiedSources()) {
      const places = new Set<unknown>();
      for (const { key, committedOffset, isEmpty } of source.partitions()) {
        if (isEmpty) continue;
        for (const { last, place } of driver.core.records.stateOf(key)?.ranges ?? []) {
          for (const id of last > committedOffset ? place.holders : []) places.add(id);
        }
      }
      const ids = pipelines.allPipelinesOf(localState, publicSourceOf(source.id));
      // Finished records need their copies until the offset is committed, which takes a leader.
      const isFinished = places.size > 0 && ids.every((id) => countWaiting(id) === 0);
      const finishedCount = isFinished ? countRecords(source) : 0;
      for (const id of ids) {
        uncommitted.set(id, (uncommitted.get(id) ?? 0) + finishedCount);
        byPipeline.set(id, places.union(byPipeline.get(id) ?? places));
      }
    }
    for (const [id, places] of byPipeline) {
      add(id, places, countWaiting(id) || (uncommitted.get(id) ?? 0));
    }
    for (const { pipelineId, count } of replayed.withOwn.deadLetterCounts(only)) {
      add(pipelineId, new Set(driver.core.letters.holders), count);
    }
    return found;
  }

  /** The others also have to know it, or they refuse to remove this node after its loss. */
  #areLettersCopied(): boolean {
    const { plane: { localState }, driver: { core } } = this.options;
    if (core.letters.holders === undefined || !core.letters.wasComplete) return false;
    return this.#copiedSources().every(({ id }) =>
      (localState.offsets.get(id)?.values() ?? [].values()).every(({ ownership }) =>
        ownership?.owner !== this.options.nodeId || isOnTwoDisks(localState, ownership)
      )
    );
  }

  #copiedSources(): SourceState[] {
    const { buffer, placement } = this.options;
    return [...buffer.sources()].filter(({ id }) => placement.needsCopies(publicSourceOf(id)));
  }

  /** Every status visits all partitions, so it makes no object for one that is copied. */
  *#uncopiedParts(): Generator<UncopiedParts> {
    const { plane: { localState }, driver: { core }, placement, verification } = this.options;
    // Other nodes go on without this one only when they know that all is copied.
    const isKnown = verification.isDone && (core.letters.wasComplete || !placement.isOn);
    for (const source of this.options.buffer.sources()) {
      if (!placement.isBoundToOwner(source.id)) continue;
      for (const { numbered } of source.partitions()) {
        yield { parts: numbered.parts(), hasCopies: false };
      }
    }
    for (const source of this.#copiedSources()) {
      const offsets = localState.offsets.get(source.id);
      for (const { key, number, numbered, unnumbered } of source.partitions()) {
        if (!unnumbered.isEmpty) yield { parts: unnumbered.parts(), hasCopies: false };
        if (numbered.isEmpty) continue;
        const [state, ownership] = [core.records.stateOf(key), offsets?.get(number)?.ownership];
        if (!isKnown || !state || !ownership || !isOnTwoDisks(localState, ownership)) {
          yield { parts: numbered.parts(), hasCopies: ownership?.copies !== undefined };
        } else if (state.phase.name !== "copied") {
          for (const { first, last, place } of state.ranges) {
            if (place.state !== "copied") {
              yield { parts: numbered.partsIn(first, last), hasCopies: true };
            }
          }
        }
      }
    }
  }
}

function countRecords(source: SourceState): number {
  let count = 0;
  for (const { numbered } of source.partitions()) {
    for (const { from, to } of numbered.parts()) count += to - from;
  }
  return count;
}
