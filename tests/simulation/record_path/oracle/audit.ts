import type { PipelineReport } from "../../../../lib/engine/mod.ts";
import { isService, kindOf, nextOf, outputsOf, sourceOf, walk } from "../graph.ts";
import { type Item, itemKey, PARTS, recordKey } from "../item.ts";
import type { Letter, PipelineHistory, SentRecord } from "./history.ts";
import type { Promises } from "./promises.ts";

export const CHECKS = {
  loss: "no acknowledged record is lost",
  twoDisks: "an acknowledged record is on two disks",
  order: "every stage gets a partition in order",
  deadLetters: "every dead letter has a cause",
  ledger: "the ledger counts every record once",
  reason: "whatever waits has a reason",
  status: "the status is true",
  pastReason: "a reason is shown only while it is true",
  progress: "delivery goes on after the faults",
} as const;

type Outcome = "delivered" | "filtered" | "dead";

/** Compares a pipeline in which nothing waits with its history. Each method returns a problem, or none. */
export class Audit {
  readonly #pipeline: PipelineHistory;
  readonly #streams: readonly (readonly SentRecord[])[];
  /** Stored, sent to the dead-letter sink or discarded; by record key. */
  readonly #letters: ReadonlyMap<string, readonly Letter[]>;
  /** The results of `#findGap` for the current record. Without them, its time is exponential in the stages. */
  readonly #gaps = new Map<string, string | undefined>();

  /** `stored`: the dead letters that the nodes list. */
  constructor(readonly promises: Promises, readonly stored: readonly Letter[]) {
    const { sentLetters, discardedLetters } = this.#pipeline = promises.pipeline;
    this.#streams = promises.streams();
    const letters = [...stored, ...sentLetters, ...discardedLetters];
    this.#letters = Map.groupBy(letters, ({ item }) => recordKey(item));
  }

  findLoss(): string | undefined {
    for (const record of this.#streams.flat()) {
      if (!this.promises.isOwed(record)) continue;
      this.#gaps.clear();
      const gap = this.#findGap(record, sourceOf(record), record);
      if (gap !== undefined) return gap;
    }
    return undefined;
  }

  /**
   * A replay starts at the steps that an edit has added before its stage, and enters no other branch. These
   * steps can drop, split or refuse it. `isDone` judges a part that reaches the stage.
   */
  #isDoneInReplay(
    record: SentRecord,
    stageId: string,
    item: Item,
    isDone: (part: Item) => boolean,
    replayedAt: readonly string[] = [],
  ): boolean {
    const place = `${stageId} ${item.part}`;
    if (replayedAt.includes(place)) return false;
    const follow = (ids: readonly string[], part: Item): boolean => {
      const [id = stageId, ...rest] = ids;
      const passes = (part: Item): boolean => {
        if (ids.length === 0) return isDone(part);
        if (this.#isDeadAt(id, part)) return true;
        if (isService(id) && !this.#pipeline.wasProcessed(id, part)) return false;
        return outputsOf(id, part)?.every((output) => follow(rest, output)) === true;
      };
      if (passes(part)) return true;
      // The part may have become a dead letter that was replayed after another edit.
      return this.#pipeline.hasFailedAt(id, part) &&
        this.#isDoneInReplay(record, id, part, passes, [...replayedAt, place]);
    };
    return this.promises.replayPathsTo(record, stageId, item).some((ids) => follow(ids, item));
  }

  #isDeadAt(stageId: string, item: Item): boolean {
    return (this.#letters.get(recordKey(item)) ?? []).some((letter) =>
      letter.stageId === "" || (letter.stageId === stageId && letter.item.part === item.part)
    );
  }

  /** Follows an item from a stage on. Each stage may have routed it by another version. */
  #findGap(
    record: SentRecord,
    stageId: string,
    item: Item,
    path: readonly string[] = [],
  ): string | undefined {
    const key = `${stageId} ${itemKey(item)} ${path.toSorted()}`;
    if (this.#gaps.has(key)) return this.#gaps.get(key);
    const direct = this.#findDirectGap(record, stageId, item, path);
    const isDone = (part: Item): boolean =>
      part.part !== item.part && this.#findDirectGap(record, stageId, part, path) === undefined;
    const gap = direct && this.#isDoneInReplay(record, stageId, item, isDone) ? undefined : direct;
    this.#gaps.set(key, gap);
    return gap;
  }

  /** Finds the gap of an item that passes no added step before the stage. */
  #findDirectGap(
    record: SentRecord,
    stageId: string,
    item: Item,
    path: readonly string[],
  ): string | undefined {
    if (this.#isDeadAt(stageId, item)) return undefined;
    const missing = `${itemKey(item)} has neither passed ${stageId} nor is it a dead letter there`;
    if (isService(stageId) && !this.#pipeline.wasProcessed(stageId, item)) return missing;
    if (kindOf(stageId) === "sink") return undefined;
    const outputs = outputsOf(stageId, item);
    // Two versions can have the same stages in opposite order.
    if (outputs === undefined || path.includes(stageId)) return missing;
    const gapOf = (parts: readonly Item[]): string | undefined => {
      let gap: string | undefined = missing;
      for (const graph of this.promises.graphsOf(record)) {
        if (!graph.edges.some(({ from }) => from === stageId)) continue;
        gap = parts.flatMap((output) =>
          nextOf(graph, stageId, output)?.map((id) =>
            this.#findGap(record, id, output, [...path, stageId])
          ) ?? missing
        ).find((gap) => gap !== undefined);
        if (gap === undefined) break;
      }
      return gap;
    };
    const gap = gapOf(outputs);
    if (gap === undefined || outputs.length < 2 || !this.promises.mayBeReplayed(record)) return gap;
    // A replayed part passes the steps that were added after the other parts had been delivered.
    return outputs.map((output) => gapOf([output])).find((gap) => gap !== undefined);
  }

  /** Records can come again, but then everything behind them does: the last arrivals are in order. */
  findDisorder(): string | undefined {
    const { promises } = this;
    for (const [stageId, ranks] of this.#pipeline.ranks) {
      for (const records of this.#streams) {
        let latest = { rank: 0, key: "" };
        for (const record of records) {
          const key = recordKey(record);
          const rank = ranks.get(key);
          if (rank === undefined) continue;
          if (rank > latest.rank) {
            if (promises.keepsItsPlace(record, stageId)) latest = { rank, key };
          } else if (!this.#letters.has(key) && promises.comesAgain(record, stageId)) {
            return `${stageId} got ${latest.key} after ${key}`;
          }
        }
      }
    }
    return undefined;
  }

  /** Joins and repeated splits bring equal items to a stage. */
  findRepeatedLetter(): string | undefined {
    const { promises } = this;
    const records = new Map(this.#streams.flat().map((record) => [recordKey(record), record]));
    const same = Map.groupBy(
      this.stored,
      ({ stageId, item }) => `${itemKey(item)} of "${stageId}"`,
    );
    for (const [name, letters] of same) {
      const record = records.get(recordKey(letters[0]!.item));
      if (letters.length === 1 || record === undefined || !promises.isDeadIfListed(record)) {
        continue;
      }
      const graphs = promises.graphsOf(record);
      if (graphs.length > 1 || promises.mayBeReplayed(record)) continue;
      const { stageId, item: { part } } = letters[0]!;
      const arrivals = walk(graphs[0]!, record).arrivals
        .filter((it) => it.stageId === stageId && it.part === part);
      if (letters.length <= arrivals.length) continue;
      return `dead letter ${name} is listed ${letters.length} times`;
    }
    return undefined;
  }

  /** An outage is no cause. */
  findGroundlessLetter(): string | undefined {
    const records = new Map(this.#streams.flat().map((record) => [recordKey(record), record]));
    for (const { stageId, item, error } of [...this.#letters.values()].flat()) {
      const record = records.get(recordKey(item));
      if (record === undefined || !this.#hasCause(record, { stageId, item, error })) {
        return `${itemKey(item)} is a dead letter of "${stageId}": ${error}`;
      }
    }
    return undefined;
  }

  /** The error only selects the cause that the history has to prove. */
  #hasCause(record: SentRecord, { stageId, item, error }: Letter): boolean {
    const { promises } = this;
    const graphs = promises.graphsOf(record);
    const [, failedIn, cause = ""] = /^restored from .*? stage "(.*?)": (.*)/s.exec(error) ?? [];
    if (failedIn !== undefined) {
      // A source record that replaces a damaged dead letter needs the cause of that one.
      return promises.history.hasLostWrites &&
        [0, ...PARTS].some((part) =>
          this.#hasCause(record, { stageId: failedIn, item: { ...item, part }, error: cause })
        );
    }
    if (error.includes("was deleted")) return promises.wasDeleted(record);
    if (error.includes("pipeline is full")) return graphs.some(({ overflows }) => overflows);
    if (error.includes("stage was removed")) return promises.mayHaveLostItsStage(record, stageId);
    if (error.includes("both edited")) return promises.mayHaveLostItsPlace(record, stageId);
    return this.#pipeline.hasFailedAt(stageId, item) || outputsOf(stageId, item) === undefined ||
      graphs.some((graph) => nextOf(graph, stageId, item) === undefined);
  }

  /** A replay that does count twice needs a warning. */
  findSilentMiscount(ledger: PipelineReport["ledger"]): string | undefined {
    if (this.promises.history.hasReplayWarning) return undefined;
    const problem = this.findMiscount(ledger, false);
    return problem && `no node has warned of an early replay, but ${problem}`;
  }

  /** Each count lies between the records that must have this outcome and those that can have it. */
  findMiscount(ledger: PipelineReport["ledger"], allowsEarlyReplays = true): string | undefined {
    const { accepted, delivered, filtered, dead, waiting } = ledger;
    const shown = JSON.stringify({ accepted, delivered, filtered, dead, waiting });
    if (accepted !== delivered + filtered + dead + waiting) return `${shown} does not add up`;
    const stored = new Set(this.stored.map(({ item }) => recordKey(item)));
    const records = this.#streams.flat().map((record) => ({
      outcomes: this.#outcomesOf(record, stored.has(recordKey(record))),
      least: this.promises.minCount(record),
      most: this.promises.maxCount(record),
      extra: Number(allowsEarlyReplays && this.promises.mayBeReplayedTwice(record)),
    }));
    for (const name of ["accepted", "delivered", "filtered", "dead"] as const) {
      let [least, most] = [0, 0];
      for (const record of records) {
        if (name === "dead") least -= record.extra;
        if (name !== "accepted" && !record.outcomes.includes(name)) continue;
        if (name === "accepted" || record.outcomes.length === 1) least += record.least;
        most += record.most + (name === "delivered" || name === "filtered" ? record.extra : 0);
      }
      if (least === most) this.promises.history.world.coverage.count("ledger counts known exactly");
      if (ledger[name] < least || ledger[name] > most) {
        return `${shown}: ${name} must be ${least === most ? least : `${least} to ${most}`}`;
      }
    }
    return undefined;
  }

  #outcomesOf(record: SentRecord, isStored: boolean): Outcome[] {
    const { promises } = this;
    const key = recordKey(record);
    const isReplayed = promises.mayBeReplayed(record);
    if (isStored && !isReplayed && promises.isDeadIfListed(record)) return ["dead"];
    const isSink = (id: string) => kindOf(id) === "sink";
    const isWritten = this.#pipeline.ranks.entries()
      .some(([id, ranks]) => isSink(id) && ranks.has(key));
    const canMissSinks = !isWritten || isReplayed ||
      promises.graphsOf(record).some((graph) => !walk(graph, record).reached.values().some(isSink));
    return [
      ...isWritten ? ["delivered" as const] : [],
      ...canMissSinks ? ["filtered" as const] : [],
      ...this.#letters.has(key) ? ["dead" as const] : [],
    ];
  }
}
