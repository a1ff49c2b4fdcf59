import { crc32 } from "node:zlib";
import { appendTo, COPY_LIMITS, NO_BYTES, type NodeId } from "../../base/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import {
  type Demand,
  LETTERS,
  type LogEpoch,
  NEW_LETTERS,
  type OwnerCore,
  type OwnerEffect,
  type OwnerInput,
  type Portion,
  type Span,
} from "./core/mod.ts";
import { type DeadLetterKey, type NewDeadLetter, originOfCopy } from "../../cluster/storage/mod.ts";
import { ignoreConveyorError } from "./nodes/holders.ts";
import type { LetterAdoption } from "./letters/letter_adoption.ts";
import type { LetterRecovery } from "./letters/letter_recovery.ts";
import { PAGE_LETTERS, readStage } from "./letters/letter_store.ts";
import type { StageKey } from "./nodes/messages.ts";
import { FAILED, type Sent } from "./records/record_copies.ts";
import type { ReplayedLetters } from "./letters/replayed_letters.ts";
import type { Verification } from "./verification.ts";
import type { CopyParts } from "../copy_parts.ts";

export type LetterCopiesOptions = CopyParts & {
  readonly replayed: ReplayedLetters;
  readonly state: OwnerCore["letters"];
  readonly verification: Pick<Verification, "hasRepairedLetters">;
  /** While it is pending, this node has copies of a removed node's dead letters, which may be the only ones. */
  readonly adoption: Pick<LetterAdoption, "unadoptedOrigins">;
  readonly recovery: Pick<LetterRecovery, "takeBackLate">;
};

/** The first dead letters of a range of positions. There are no others up to `upTo`. */
type Page = { readonly letters: readonly NewDeadLetter[]; readonly upTo: number };

/** Above it, comparing costs less memory than the list of removed ones. */
const REMOVALS = 100_000;
/** Spans per comparison; the rest is sent again. */
const FOUND_SPANS = 100;

/** Carries out the effects of the core on the copies of this node's dead letters. */
export class LetterCopies {
  /** Dead letters between the start of their write and their copy, in the order of their positions. */
  readonly #new = new Set<readonly NewDeadLetter[]>();
  /** By holder, the copies that can be deleted without a comparison. */
  readonly #removed = new Map<NodeId, DeadLetterKey[]>();
  readonly #lock = new Semaphore(1);

  constructor(private readonly options: LetterCopiesOptions) {}

  /** No dead letter has a higher position; 0 if there is none. */
  get last(): bigint {
    const { store, replayed } = this.options;
    return BigInt(replayed.withOwn.deadLetterCounts().length && store.nextDeadLetterPosition());
  }

  /** Whether a replay that has ended is delivered, or a dead letter with a copy. Until then it needs its old copy. */
  get areReplaysFinished(): boolean {
    const { buffer, verification } = this.options;
    return verification.hasRepairedLetters && this.#new.size === 0 &&
      ![...buffer.backlogs()].some(({ replays }) => replays.waiting > 0);
  }

  /** Replayed or discarded dead letters that a holder would still adopt. */
  get staleCount(): number {
    const { replayed, state } = this.options;
    const counts = state.holders?.map((id) => this.#removed.get(id)?.length ?? 0) ?? [];
    return replayed.count + Math.max(0, ...counts);
  }

  /** Whether this node has dead letters of a removed one that are not its own yet. */
  get isAdopting(): boolean {
    return this.unadoptedOrigins.length > 0;
  }

  get unadoptedOrigins(): readonly NodeId[] {
    return this.options.adoption.unadoptedOrigins;
  }

  async whileNew<T>(
    letters: readonly NewDeadLetter[],
    work: (span: Span) => Promise<T>,
  ): Promise<T> {
    this.#new.add(letters);
    const span = {
      first: BigInt(letters[0]?.position ?? 0),
      last: BigInt(letters.at(-1)?.position ?? 0),
    };
    return await work(span).finally(() => this.#new.delete(letters));
  }

  /** Returns whether any of them has a copy to delete. */
  onRemoved(keys: readonly DeadLetterKey[]): boolean {
    const own = keys.filter(({ pipelineId }) => !originOfCopy(pipelineId)?.nodeId);
    const { state, holders } = this.options;
    for (const id of state.holders ?? holders.all) {
      for (const { pipelineId, stageId, position } of own) {
        if (!originOfCopy(pipelineId)) {
          appendTo(this.#removed, id, { pipelineId, stageId, position });
        }
      }
      if ((this.#removed.get(id)?.length ?? 0) > REMOVALS) this.#removed.delete(id);
    }
    return own.length > 0;
  }

  /** Sends a page of each log. */
  send(portions: readonly Portion[], demand: Demand): Promise<Sent> {
    const { nodeId: origin, holders, replayed } = this.options;
    return this.#lock.run(async () => {
      const [letters, done]: [NewDeadLetter[], Portion[]] = [[], []];
      for (const { log, epoch, spans: [span] } of portions) {
        if (span === undefined) continue;
        const [after, last] = [Number(span.first) - 1, Number(span.last)];
        const page = log === NEW_LETTERS
          ? firstPage(
            [...this.#new].flat().filter((it) => it.position > after && it.position <= last),
            last,
          )
          : await this.#readPage(replayed.withOwn.deadLetterCounts(), after, last);
        letters.push(...page.letters);
        done.push({ log, epoch, spans: [{ first: span.first, last: BigInt(page.upTo) }] });
      }
      if (letters.length === 0) return { holders: [], done, hasFailed: false };
      // A holder would store a dead letter of both logs twice.
      const distinct = [...new Map(letters.map((it) => [it.position, it])).values()];
      const answers = await holders.send("letters/store", { origin, letters: distinct }, demand);
      const hasFailed = answers.length < demand.count;
      return { holders: answers.map(({ holder }) => holder), done, hasFailed };
    }).catch((error: unknown) => ignoreConveyorError(error) ?? FAILED);
  }

  /** The spans in which the node has a copy of every dead letter. */
  async compare(id: NodeId, logs: readonly LogEpoch[]): Promise<Portion[]> {
    const { nodeId: origin, holders, store, replayed, recovery } = this.options;
    const portion = logs.find(({ log }) => log === LETTERS);
    try {
      if (portion === undefined || await recovery.takeBackLate(id)) return [];
      if ((await holders.call(id, "letters/stages", { origin })).length === 0) return [];
      // One that is being written may be in no page.
      const [firstNew] = this.#new.values().next().value ?? [];
      const last = (firstNew?.position ?? store.nextDeadLetterPosition()) - 1;
      let missing: number[] = [];
      for (const stage of replayed.withOwn.deadLetterCounts()) {
        missing = missing.concat(await this.#compareStage(id, stage, last, () => true));
      }
      const ends = [0, ...missing.sort((a, b) => a - b), last + 1];
      const spans = ends.slice(1).flatMap((end, i) => {
        const first = (ends[i] ?? 0) + 1;
        return first < end ? [{ first: BigInt(first), last: BigInt(end - 1) }] : [];
      });
      return [{ ...portion, spans: spans.slice(0, FOUND_SPANS) }];
    } catch (error) {
      return ignoreConveyorError(error) ?? [];
    }
  }

  async tidy({ nodeId, isHolder }: Extract<OwnerEffect, { type: "tidy" }>): Promise<OwnerInput> {
    const result = await this.#tidy(nodeId, isHolder).catch(ignoreConveyorError) ?? "failed";
    return { type: "tidied", nodeId, result };
  }

  async #tidy(id: NodeId, isHolder: boolean): Promise<"clean" | "notified" | "failed"> {
    const { nodeId: origin, plane, store, holders } = this.options;
    const { replayed, state, adoption, recovery } = this.options;
    // In the turn of the effect, so these are the nodes that the core knows.
    const { removalCount } = plane.localState.removedNodes;
    // Its copies may be the only ones.
    if (await recovery.takeBackLate(id)) return "failed";
    const isComplete = isHolder && adoption.unadoptedOrigins.length === 0;
    await holders.call(id, "letters/complete", {
      origin,
      removalCount: isComplete ? removalCount : null,
    });
    if (isHolder && !isComplete) return "failed";
    const mayDelete = () =>
      this.areReplaysFinished && replayed.isEmpty && state.holders !== undefined;
    if (!isHolder) this.#removed.delete(id);
    const removed = this.#removed.get(id) ?? [];
    while (state.holders?.includes(id) && removed.length > 0 && mayDelete()) {
      const keys = removed.slice(0, PAGE_LETTERS);
      await this.#lock.run(() => holders.call(id, "letters/remove", { origin, keys }));
      removed.splice(0, keys.length);
    }
    let isClean = true;
    for (const stage of await holders.call(id, "letters/stages", { origin })) {
      const { pipelineId, stageId } = stage;
      const keepsOthers = () => !(isClean &&= mayDelete() && (isHolder || state.mayDrain(id)));
      const own = replayed.withOwn.deadLetterCounts()
        .find((it) => it.pipelineId === pipelineId && it.stageId === stageId);
      if (keepsOthers() || (isHolder && own?.count === stage.count)) continue;
      await this.#compareStage(id, stage, store.nextDeadLetterPosition(), keepsOthers, isHolder);
    }
    return isClean ? "clean" : "notified";
  }

  /** Returns the positions that the node lacks. Without `listsOwn`, it is to keep none. */
  async #compareStage(
    id: NodeId,
    { pipelineId, stageId }: StageKey,
    last: number,
    keepsOthers: () => boolean,
    listsOwn = true,
  ): Promise<number[]> {
    const stage = { pipelineId, stageId };
    const { nodeId: origin, holders } = this.options;
    const missing: number[] = [];
    for (let after = 0; after < last;) {
      // No dead letter is copied between the reading of a page and its comparison.
      after = await this.#lock.run(async () => {
        const keptBefore = keepsOthers();
        const { letters, upTo } = await this.#readPage(listsOwn ? [stage] : [], after, last);
        const checksums = letters.map(({ position, info }) => [position, crc32(info)] as const);
        const page = { ...stage, after, upTo, checksums, keepsOthers: keptBefore || keepsOthers() };
        missing.push(...await holders.call(id, "letters/compare", { origin, page }));
        return upTo;
      });
    }
    return missing;
  }

  async #readPage(stages: readonly StageKey[], after: number, last: number): Promise<Page> {
    let page: Page = { letters: [], upTo: last };
    for (const stage of stages) {
      for await (const part of readStage(this.options.replayed.withOwn, stage, after)) {
        const read = part.filter(({ position }) => position <= page.upTo)
          .map((letter) => ({ ...letter, payload: letter.payload ?? NO_BYTES }));
        page = firstPage([...page.letters, ...read], page.upTo);
        if ((part.at(-1)?.position ?? Infinity) >= page.upTo) break;
      }
    }
    return page;
  }
}

function firstPage(all: NewDeadLetter[], upTo: number): Page {
  let bytes = 0;
  const end = all.sort((a, b) => a.position - b.position).findIndex(({ payload, info }, i) =>
    (bytes += payload.length + info.length) >= COPY_LIMITS.copyBytes || i + 1 === PAGE_LETTERS
  );
  return end < 0
    ? { letters: all, upTo }
    : { letters: all.slice(0, end + 1), upTo: all[end]?.position ?? upTo };
}
