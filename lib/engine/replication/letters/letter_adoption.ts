import {
  ConveyorError,
  COPY_LIMITS,
  type Millis,
  type NodeId,
  type Revision,
} from "../../../base/mod.ts";
import { findPresence, isInSpans, isWorker } from "../../../cluster/state/mod.ts";
import type { NewDeadLetter } from "../../../cluster/storage/mod.ts";
import type { RequestOf, ResponseOf } from "../../peer_requests.ts";
import { decodeDeadLetterInfo, letterIdOf } from "../../store/dead_letter_info.ts";
import type { OwnerCore } from "../core/mod.ts";
import { digestOf } from "./letter_digests.ts";
import { type LetterRequestType, type LetterStore, readStage } from "./letter_store.ts";
import type { StageKey } from "../nodes/messages.ts";
import { isSuperseded } from "./superseded.ts";
import type { CopyParts } from "../../copy_parts.ts";

export type LetterAdoptionOptions = CopyParts & {
  readonly letterStore: LetterStore;
  readonly driver: { readonly core: Pick<OwnerCore, "letters">; onLettersChanged(): void };
};

const ADOPTED =
  "took over the dead letters of a removed node; they include its unfinished replays, " +
  "whose records a sink may already have";

/** The copies with the same digest that are of the newest epoch. */
type Candidates = { readonly positions: number[]; readonly epoch: number };

/**
 * Makes the copies of a removed node's dead letters this node's own. Several nodes can have the same copy,
 * so they adopt in the order of their ids, and each leaves out what another node has or had.
 */
export class LetterAdoption {
  /** Since when each node has not responded. */
  readonly #silentSince = new Map<NodeId, Millis>();
  /** When this node has learned of the removal of each origin. */
  readonly #goneAt = new Map<NodeId, Revision>();
  #isRunning = false;

  constructor(private readonly options: LetterAdoptionOptions) {}

  get isPending(): boolean {
    return this.#goneOrigins().length > 0;
  }

  /** The removed nodes of which this node may have the last dead letters. */
  get unadoptedOrigins(): readonly NodeId[] {
    return this.#goneOrigins().filter((origin) => !this.#isEmptyWorker(origin));
  }

  /** Adopts what it can now; the caller repeats it while `isPending`. */
  async run(): Promise<void> {
    const { nodeId, plane, letterStore, driver, logger } = this.options;
    if (this.#isRunning || !this.isPending) return;
    this.#isRunning = true;
    for (const origin of this.#goneOrigins().filter((it) => !this.#goneAt.has(it))) {
      this.#goneAt.set(origin, plane.localState.revision);
    }
    try {
      await plane.read(() => {}, { consistency: "linearizable" }).catch((error: unknown) => {
        // This node may be the one that is cut off.
        this.#silentSince.clear();
        throw error;
      });
      for (const origin of this.#goneOrigins()) {
        if (!await this.#isNext(origin)) continue;
        const isEmptyWorker = this.#isEmptyWorker(origin);
        const replaced = await this.#findReplaced(origin);
        let count = 0;
        for (const stage of letterStore.viewOf(origin).deadLetterCounts()) {
          const obsolete = await this.#findObsolete(origin, stage, replaced);
          await letterStore.adopt(origin, stage, obsolete);
          count += stage.count - obsolete.size;
        }
        if (count > 0) {
          logger.warn(ADOPTED, { removed_node: origin, count });
          driver.onLettersChanged();
        }
        await this.#ask(nodeId, "letters/complete", { origin, removalCount: null });
        this.#goneAt.delete(origin);
        if (!isEmptyWorker) driver.onLettersChanged();
      }
      const { workers } = plane.localState.removedNodes;
      await letterStore.limitAdoptions((id) => isWorker(workers, id));
      this.#silentSince.clear();
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
    } finally {
      this.#isRunning = false;
    }
  }

  /** The node that asks deletes its copies of what this one has adopted, so those need their new copy first. */
  async listDigests(request: RequestOf<"letters/digests">): Promise<ResponseOf<"letters/digests">> {
    const { letterStore, placement, driver } = this.options;
    const page = await letterStore.handlers["letters/digests"](request);
    if (page.adopted?.length && placement.isOn && driver.core.letters.holders === undefined) {
      throw new ConveyorError("unavailable", "the adopted dead letters have no copy yet");
    }
    return page;
  }

  #goneOrigins(): NodeId[] {
    const { plane, nodeId, letterStore } = this.options;
    // A restored node can have the id of one whose copies it holds.
    return letterStore.origins().filter((origin) =>
      origin === nodeId || plane.localState.removedNodes.has(origin) ||
      !plane.localMembers.some(({ id }) => id === origin)
    );
  }

  #isEmptyWorker(origin: NodeId): boolean {
    const { plane, letterStore } = this.options;
    return isWorker(plane.localState.removedNodes.workers, origin) &&
      letterStore.viewOf(origin).deadLetterCounts().length === 0;
  }

  /** A worker holds no copies, but as the new owner it can have dead letters of the same records. */
  #presentWorkers(): NodeId[] {
    const { presences, removedNodes: { workers } } = this.options.plane.localState;
    return presences.filter((it) => !it.isAway && isWorker(workers, it.nodeId)).map((it) =>
      it.nodeId
    );
  }

  async #isNext(origin: NodeId): Promise<boolean> {
    const { nodeId, holders, letterStore } = this.options;
    if (letterStore.viewOf(origin).deadLetterCounts().length === 0) return true;
    for (const id of holders.all.filter((id) => id < nodeId)) {
      const stages = await this.#ask(id, "letters/stages", { origin });
      if (stages !== undefined && stages.length > 0) return false;
    }
    return true;
  }

  /** The new dead letter of a failed replay has a copy, on any node, before the old one has its tombstone. */
  async #findReplaced(origin: NodeId): Promise<Set<string>> {
    const { nodeId, holders, letterStore } = this.options;
    const replaced = new Set<string>();
    if (letterStore.viewOf(origin).deadLetterCounts().length === 0) return replaced;
    for (const id of [nodeId, ...holders.all]) {
      for (const stage of await this.#ask(id, "letters/stages", { origin }) ?? []) {
        for await (const { info } of this.#readCopies(id, origin, stage)) {
          const { replaces } = decodeDeadLetterInfo(info);
          if (replaces !== undefined) replaced.add(replaces);
        }
      }
    }
    return replaced;
  }

  async *#readCopies(
    id: NodeId,
    origin: NodeId,
    { pipelineId, stageId }: StageKey,
  ): AsyncGenerator<NewDeadLetter> {
    const { nodeId, holders, letterStore } = this.options;
    const stage = { pipelineId, stageId };
    for (let after: number | undefined = 0; after !== undefined;) {
      const letters: readonly NewDeadLetter[] = id === nodeId
        ? await letterStore.list(origin, stage, after)
        : (await holders.call(id, "letters/list", { origin, stage, after })).letters;
      yield* letters;
      after = letters.at(-1)?.position;
    }
  }

  /** The positions of the copies whose records are delivered again, or are dead letters of a member. */
  async #findObsolete(
    origin: NodeId,
    { pipelineId, stageId }: StageKey,
    replaced: ReadonlySet<string>,
  ): Promise<Set<number>> {
    const { nodeId, plane, holders, placement, letterStore } = this.options;
    const stage = { pipelineId, stageId };
    const obsolete = new Set<number>();
    const missing = new Map<string, Candidates>();
    const positions = new Map<string | undefined, number>();
    const failedAt = new Map<number, Millis>();
    for await (const letters of readStage(letterStore.viewOf(origin), stage, 0)) {
      for (const letter of letters) {
        const info = decodeDeadLetterInfo(letter.info);
        const letterId = letterIdOf(origin, letter.position, info.failedAt);
        positions.set(letterId, letter.position);
        failedAt.set(letter.position, info.failedAt);
        if (
          replaced.has(letterId) || isSuperseded(plane.localState, placement, origin, letter, info)
        ) {
          obsolete.add(letter.position);
          continue;
        }
        const [digest, { epoch = 0 }] = [digestOf(letter, info), info];
        const known = missing.get(digest);
        if (known?.epoch === epoch) known.positions.push(letter.position);
        else if (known !== undefined && known.epoch > epoch) obsolete.add(letter.position);
        else {
          for (const position of known?.positions ?? []) obsolete.add(position);
          missing.set(digest, { positions: [letter.position], epoch });
        }
      }
    }
    const absent = new Set<NodeId>();
    for (const id of [nodeId, ...holders.all, ...this.#presentWorkers()]) {
      for (let after: number | null = 0; after !== null && missing.size > 0;) {
        const request: RequestOf<"letters/digests"> = { origin, stage, after };
        const page = await this.#ask(id, "letters/digests", request);
        if (page === undefined) absent.add(id);
        for (const [position, at] of page?.adopted ? failedAt : []) {
          if (isInSpans(page?.adopted ?? [], position, at)) obsolete.add(position);
        }
        for (const { digest, epoch, isFinal, replaces } of page?.letters ?? []) {
          const older = positions.get(replaces);
          if (older !== undefined) obsolete.add(older);
          const known = missing.get(digest);
          if (known === undefined || (epoch < known.epoch && !isFinal)) continue;
          // An equal output of the same record, adopted before an interruption.
          if (id === nodeId && epoch === known.epoch) continue;
          const position = known.positions.pop();
          if (position !== undefined) obsolete.add(position);
        }
        after = page?.next ?? null;
      }
    }
    for await (const letter of this.#readCopiesOfAbsent(absent, stage)) {
      const info = decodeDeadLetterInfo(letter.info);
      const position = missing.get(digestOf(letter, info))?.positions
        .find((it) => !obsolete.has(it) && failedAt.get(it) === info.failedAt);
      if (position !== undefined) obsolete.add(position);
    }
    return obsolete;
  }

  /** A voter can stop right after an adoption, as when its machine shuts down. Its copies show what it has taken. */
  async *#readCopiesOfAbsent(
    absent: ReadonlySet<NodeId>,
    stage: StageKey,
  ): AsyncGenerator<NewDeadLetter> {
    const { nodeId, holders } = this.options;
    for (const origin of holders.all.filter((id) => absent.has(id))) {
      for (const id of [nodeId, ...holders.all.filter((id) => !absent.has(id))]) {
        yield* this.#readCopies(id, origin, stage);
      }
    }
  }

  /** Undefined if the node is absent: it compares its copies when it returns. */
  async #ask<T extends LetterRequestType>(
    id: NodeId,
    type: T,
    request: RequestOf<T>,
  ): Promise<ResponseOf<T> | undefined> {
    const { nodeId, clock, holders, letterStore } = this.options;
    if (id === nodeId) return await letterStore.handlers[type](request);
    if (await this.#hasLeftBefore(id, request.origin)) return undefined;
    try {
      const response = await holders.call(id, type, request);
      this.#silentSince.delete(id);
      return response;
    } catch (error) {
      const since = this.#silentSince.getOrInsertComputed(id, () => clock.monotonic());
      if (clock.monotonic() - since < COPY_LIMITS.absenceMs) throw error;
      if (await this.#isHealthy(id)) throw error;
      return undefined;
    }
  }

  /** A node that has been away since before the removal has adopted nothing, as when a machine is lost with both. */
  async #hasLeftBefore(id: NodeId, origin: NodeId): Promise<boolean> {
    const { presences, removedNodes: { workers } } = this.options.plane.localState;
    const presence = findPresence(presences, id);
    if (!isWorker(workers, origin) || !presence?.isAway) return false;
    return presence.since <= (this.#goneAt.get(origin) ?? 0) && !await this.#isHealthy(id);
  }

  /** A node that responds to the leader may be adopting right now. */
  async #isHealthy(id: NodeId): Promise<boolean> {
    const { members } = await this.options.plane.status();
    return members.some((it) => it.nodeId === id && it.healthy);
  }
}
