import { type Cancel, ConveyorError, NO_BYTES, type Revision } from "../../base/mod.ts";
import { findPresence, getOwnership, PRESENCE_VERSION } from "../../cluster/state/mod.ts";
import type { NewDeadLetter } from "../../cluster/storage/mod.ts";
import { Claims } from "./ownership/claims.ts";
import { HandOver, type HandOverOptions } from "./ownership/hand_over.ts";
import { encodeJson } from "../store/notes.ts";
import { Comparisons } from "./comparisons.ts";
import { CopyRecovery } from "./copy_recovery.ts";
import { CopyStatus } from "./copy_status.ts";
import { CopyStore, type CopyStoreOptions } from "./copy_store.ts";
import { Epochs, type EpochsOptions } from "./epochs.ts";
import { Holders, unlessExpected } from "./holders.ts";
import { LetterAdoption } from "./letter_adoption.ts";
import { LetterCopies } from "./letter_copies.ts";
import { LetterRecovery } from "./letter_recovery.ts";
import { LetterStore, type LetterStoreOptions } from "./letter_store.ts";
import { LostKeys } from "./lost_keys.ts";
import {
  decodeCopyRequest,
  encodeLetters,
  encodeRefusals,
  type LetterRequest,
} from "./messages.ts";
import { NodeHealth, type NodeHealthOptions } from "./node_health.ts";
import { Offers } from "./offers.ts";
import { OwnerDriver, type OwnerDriverOptions } from "./owner_driver.ts";
import { CopyPlacement, type CopyPlacementOptions } from "./placement.ts";
import { RecordCopies } from "./record_copies.ts";
import { RecordRepair } from "./record_repair.ts";
import { ReplayedLetters } from "./replayed_letters.ts";
import { Tasks } from "./tasks.ts";
import { Upkeep } from "./upkeep.ts";

export type CopiesOptions =
  & CopyStoreOptions
  & LetterStoreOptions
  & NodeHealthOptions
  & Pick<CopyPlacementOptions, "makesCopies" | "pipelines">
  & Pick<EpochsOptions, "syncedRevision" | "lastReset" | "onOwned" | "onDisowned">
  & Pick<HandOverOptions, "logger" | "pushTo" | "onHandedOver">
  & Pick<OwnerDriverOptions, "lease" | "onCopied">;

/** Composes ownership and copies, and answers the requests of other nodes about them. */
export class Copies {
  readonly holders: Holders;
  readonly placement: CopyPlacement;
  readonly claims: Claims;
  readonly epochs: Epochs;
  readonly driver: OwnerDriver;
  readonly comparisons: Comparisons;
  readonly recordRepair: RecordRepair;
  readonly status: CopyStatus;
  readonly letters: LetterCopies;
  readonly letterStore: LetterStore;
  readonly letterRecovery: LetterRecovery;
  readonly copyStore: CopyStore;
  readonly replayed: ReplayedLetters;
  readonly #offers: Offers;
  readonly #lostKeys: LostKeys;
  readonly #upkeep: Upkeep;
  /** What the node has read since its start: dead letters, then records and copies. */
  #verified: "nothing" | "letters" | "all" = "nothing";
  #subscriptions: readonly Cancel[] = [];

  constructor(private readonly options: CopiesOptions) {
    const holders = this.holders = new Holders(options);
    const copyStore = this.copyStore = new CopyStore(options);
    const letterStore = this.letterStore = new LetterStore(options);
    const placement = this.placement = new CopyPlacement({
      ...{ ...options, holders },
      isOwner: (partition) => this.driver.isOwner(partition),
    });
    const replayed = this.replayed = new ReplayedLetters({ ...options, letterStore });
    const health = new NodeHealth(options);
    const onLettersChanged = () => this.driver.onLettersChanged();
    const parts = {
      ...options,
      holders,
      health,
      copyStore,
      placement,
      letterStore,
      replayed,
      onLettersChanged,
    };
    const comparisons = this.comparisons = new Comparisons({
      ...parts,
      rangesOf: (partition) => this.driver.rangesOf(partition),
      presentSince: () => this.#presentSince(),
    });
    const claims = this.claims = new Claims({
      ...parts,
      sync: (partitions) => this.driver.sync(partitions),
      findRoom: (partitions) => comparisons.findRoom(partitions),
    });
    const epochs = this.epochs = new Epochs({
      ...parts,
      onOwned: (partition) => {
        options.onOwned(partition);
        claims.checkLosses({ sourceId: partition.sourceId, partition: partition.number });
      },
    });
    this.letterRecovery = new LetterRecovery(parts);
    const adoption = new LetterAdoption(parts);
    const letters = this.letters = new LetterCopies({
      ...parts,
      getState: () => this.driver.core.letters,
      isRepaired: () => this.#verified !== "nothing",
      isAdopting: () => adoption.isPending,
      takeBack: (id) => this.letterRecovery.takeBackLate(id),
    });
    const handOver = new HandOver({
      ...{ ...parts, claims },
      isCopiedBy: (...offer) => comparisons.isCopiedBy(...offer),
    });
    const recovery = new CopyRecovery({ ...parts, claims, comparisons });
    this.#offers = new Offers({ ...parts, comparisons, recovery });
    const driver = this.driver = new OwnerDriver({
      ...{ ...parts, epochs, letters },
      records: new RecordCopies(parts),
      tasks: new Tasks({ ...parts, handOver, recovery }),
      onDependent: () => this.#upkeep.schedule(),
    });
    this.#upkeep = new Upkeep({ ...parts, driver, claims, letters, adoption });
    this.#lostKeys = new LostKeys(options.buffer, options.writer);
    this.recordRepair = new RecordRepair({ ...parts, isStopped: () => options.start.isStopped });
    this.status = new CopyStatus({ ...parts, driver, isVerified: () => this.#verified === "all" });
  }

  /** Call at once; `onStarted` follows. */
  start(): void {
    const { plane, makesCopies } = this.options;
    if (makesCopies !== false && this.holders.all.length > 0) this.epochs.holdOffsets();
    this.#subscriptions = [
      plane.watchState(() => this.#onStateChanged()),
      plane.watchOwnership({
        changed: (partitions) => {
          void this.driver.sync(partitions);
          // The owner has left on purpose, so there is no timeout to wait for.
          const isLeft = partitions.some((id) => !getOwnership(plane.localState, id).owner);
          if (isLeft && !this.copyStore.isEmpty) {
            queueMicrotask(() => void this.#upkeep.claimUnowned());
          }
        },
        replaced: () => this.driver.syncAll(),
      }),
    ];
    this.#upkeep.schedule();
  }

  /** The node has all that it can get back before its partitions are handed over. */
  onStarted(): void {
    this.#onStateChanged();
    void this.#verify();
  }

  stop(): void {
    for (const cancel of this.#subscriptions) cancel();
    for (const part of [this.options.start, this.#upkeep, this.driver, this.claims]) part.stop();
  }

  /** Answers a request of another node. Fails with ConveyorError `unavailable`. */
  async handle(bytes: Uint8Array): Promise<Uint8Array> {
    if (this.options.start.isStopped) {
      throw new ConveyorError("unavailable", "the node is stopping");
    }
    const request = decodeCopyRequest(bytes);
    switch (request.type) {
      case "letters":
        return await this.#handleLetters(request);
      case "keys":
        await this.copyStore.storeKeys(request.sourceId, request.keys);
        return NO_BYTES;
      case "records":
        return encodeRefusals(
          await this.copyStore.store(request.copies).finally(() => this.#upkeep.schedule()),
        );
      case "offer":
        return encodeJson(await this.#offers.answer(request));
      default:
        return await this.comparisons.handle(request);
    }
  }

  /** What the store keeps of a dead letter during its replay. */
  keepReplayed(letter: NewDeadLetter): NewDeadLetter[] {
    const isKnown = this.options.plane.localState.featureVersion >= PRESENCE_VERSION;
    if (!isKnown || !this.placement.isOn) return [];
    this.#upkeep.schedule();
    return [this.replayed.keep(letter)];
  }

  async #handleLetters(request: LetterRequest): Promise<Uint8Array> {
    const { origin } = request;
    if (request.action === "list") {
      return encodeLetters(
        origin,
        await this.letterStore.list(origin, request.stage, request.after),
      );
    }
    // A removed node runs on for a moment, and would bring back copies that were adopted.
    const isRead = request.action === "stages" || request.action === "digests";
    if (!isRead && this.options.plane.localState.removedNodes.has(origin)) {
      throw new ConveyorError("unavailable", `node ${origin} was removed`);
    }
    return encodeJson(await this.letterStore.handle(request) ?? null);
  }

  /** Finds damage by reading all that was on disk at the start, and repairs it from other disks. */
  async #verify(): Promise<void> {
    const { start, logger } = this.options;
    if (start.revision > 0) await this.letterRecovery.repair().catch(unlessExpected);
    this.#verified = "letters";
    if (start.revision > 0) {
      await this.recordRepair.verify();
      const records = await this.copyStore.verify(() => start.isStopped);
      if (records > 0) {
        logger.warn("copies are damaged on disk; their owners send them again", { records });
        await start.retry(() => start.reportReturn());
      }
    }
    this.#verified = "all";
  }

  #presentSince(): Revision | undefined {
    const { nodeId, plane, start } = this.options;
    const presence = findPresence(plane.localState.presences, nodeId);
    const isPresent = start.isRunning && this.#verified === "all" && presence?.isAway !== true;
    return isPresent ? presence?.since ?? 0 : undefined;
  }

  #onStateChanged(): void {
    const { plane: { localState }, start } = this.options;
    if (!start.isRunning) return;
    this.#lostKeys.update(localState);
    this.driver.updateNodes();
  }
}
