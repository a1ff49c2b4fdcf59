import { type Cancel, ConveyorError, type NodeId, type Revision } from "../../base/mod.ts";
import { findPresence, getOwnership, PRESENCE_VERSION } from "../../cluster/state/mod.ts";
import type { NewDeadLetter } from "../../cluster/storage/mod.ts";
import { Claims } from "./ownership/claims.ts";
import { HandOver, type HandOverOptions } from "./ownership/hand_over.ts";
import type { CopyRequestType, PeerHandlers } from "../peer_requests.ts";
import { Comparisons } from "./comparisons.ts";
import { CopyRecovery } from "./copy_recovery.ts";
import { CopyStatus } from "./copy_status.ts";
import { CopyStore, type CopyStoreOptions } from "./copy_store.ts";
import { Epochs, type EpochsOptions } from "./epochs.ts";
import { Holders, ignoreConveyorError } from "./holders.ts";
import { LetterAdoption } from "./letter_adoption.ts";
import { LetterCopies } from "./letter_copies.ts";
import { LetterRecovery, type LetterRecoveryOptions } from "./letter_recovery.ts";
import { LetterStore, type LetterStoreOptions } from "./letter_store.ts";
import { LostKeys } from "./lost_keys.ts";
import { NodeHealth, type NodeHealthOptions } from "./node_health.ts";
import type { NodeStartOptions } from "./node_start.ts";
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
  & Pick<LetterRecoveryOptions, "unaskedHolders">
  & Pick<NodeStartOptions, "stamps">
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
      ...options,
      holders,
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
      ...parts,
      claims,
      isCopiedBy: (...offer) => comparisons.isCopiedBy(...offer),
    });
    const recovery = new CopyRecovery({ ...parts, claims, comparisons });
    this.#offers = new Offers({ ...parts, comparisons, recovery });
    const driver = this.driver = new OwnerDriver({
      ...parts,
      epochs,
      letters,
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

  /** The handlers fail with ConveyorError `unavailable`. */
  createHandlers(): PeerHandlers<CopyRequestType> {
    const { copyStore, letterStore, comparisons, options: { start, plane } } = this;
    const ifRunning = <In, Out>(handle: (request: In) => Out) => (request: In): Out => {
      if (start.isStopped) throw new ConveyorError("unavailable", "the node is stopping");
      return handle(request);
    };
    // A removed node runs on for a moment, and would bring back copies that were adopted.
    const ifMember = <In extends { readonly origin: NodeId }, Out>(handle: (request: In) => Out) =>
      ifRunning((request: In): Out => {
        if (!plane.localState.removedNodes.has(request.origin)) return handle(request);
        throw new ConveyorError("unavailable", `node ${request.origin} was removed`);
      });
    return {
      records: ifRunning((all) => copyStore.store(all).finally(() => this.#upkeep.schedule())),
      keys: ifRunning(({ sourceId, keys }) => copyStore.storeKeys(sourceId, keys)),
      "letters/store": ifMember(letterStore.handlers["letters/store"]),
      "letters/remove": ifMember(letterStore.handlers["letters/remove"]),
      "letters/compare": ifMember(letterStore.handlers["letters/compare"]),
      "letters/complete": ifMember(letterStore.handlers["letters/complete"]),
      "letters/stages": ifRunning(letterStore.handlers["letters/stages"]),
      "letters/digests": ifRunning(letterStore.handlers["letters/digests"]),
      "letters/list": ifRunning(letterStore.handlers["letters/list"]),
      inventory: ifRunning(({ origin, partitions }) => copyStore.inventory(origin, partitions)),
      drop: ifRunning(({ origin, token, partitions }) => copyStore.drop(origin, token, partitions)),
      offer: ifRunning((offer) => this.#offers.answer(offer)),
      fetch: ifRunning(({ number, ...id }) => copyStore.find(id, BigInt(number))),
      room: ifRunning((request) => comparisons.roomFor(request)),
      presence: ifRunning(() => this.presentSince() ?? null),
    };
  }

  /** What the store keeps of a dead letter during its replay. */
  keepReplayed(letter: NewDeadLetter): NewDeadLetter[] {
    const isKnown = this.options.plane.localState.featureVersion >= PRESENCE_VERSION;
    if (!isKnown || !this.placement.isOn) return [];
    this.#upkeep.schedule();
    return [this.replayed.keep(letter)];
  }

  /** Finds damage by reading all that was on disk at the start, and repairs it from other disks. */
  async #verify(): Promise<void> {
    const { start, logger } = this.options;
    if (start.revision > 0) await this.letterRecovery.repair().catch(ignoreConveyorError);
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

  /** The `since` of this node's presence; undefined while its copies must not count. */
  presentSince(): Revision | undefined {
    const { nodeId, plane, start } = this.options;
    const presence = findPresence(plane.localState.presences, nodeId);
    const isPresent = start.isRunning && this.#verified === "all" && presence?.isAway !== true;
    return isPresent ? presence?.since ?? 0 : undefined;
  }

  #onStateChanged(): void {
    const { plane: { localState }, start } = this.options;
    if (!start.isRunning) return;
    this.options.stamps.schedule();
    this.#lostKeys.update(localState);
    this.driver.updateNodes();
  }
}
