import { type Cancel, ConveyorError, type NodeId, type Revision } from "../../base/mod.ts";
import { findPresence, getOwnership } from "../../cluster/state/mod.ts";
import type { NewDeadLetter } from "../../cluster/storage/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import type { RecoveredRecords } from "../store/recovery.ts";
import { Claims } from "../ownership/claims.ts";
import { HandOver } from "../ownership/hand_over.ts";
import { Losses } from "../ownership/losses.ts";
import type { CopyRequestType, PeerHandlers } from "../peer_requests.ts";
import { Comparisons } from "./records/comparisons.ts";
import { CopyRecovery } from "./records/copy_recovery.ts";
import { CopyStatus } from "./copy_status.ts";
import { CopyStore } from "./records/copy_store.ts";
import type { DiskStamps } from "./nodes/disk_stamps.ts";
import { Epochs } from "./epochs.ts";
import { Holders } from "./nodes/holders.ts";
import { LetterAdoption } from "./letters/letter_adoption.ts";
import { LetterCopies } from "./letter_copies.ts";
import { LetterRecovery } from "./letters/letter_recovery.ts";
import { LetterStore } from "./letters/letter_store.ts";
import { LostKeys } from "./records/lost_keys.ts";
import { NodeHealth } from "./nodes/node_health.ts";
import { Offers } from "./records/offers.ts";
import { OwnerDriver } from "./owner_driver.ts";
import { CopyPlacement } from "./nodes/placement.ts";
import { RecordCopies } from "./records/record_copies.ts";
import { RecordRepair } from "./record_repair.ts";
import { ReplayedLetters } from "./letters/replayed_letters.ts";
import { Tasks } from "./tasks.ts";
import { Upkeep } from "./upkeep.ts";
import { Verification } from "./verification.ts";
import { WorkerKeys } from "./records/worker_keys.ts";
import type { CopyParts } from "../copy_parts.ts";
import type { OwnerLease } from "../ownership/owner_lease.ts";

/** What ownership and copies use of the record path. */
export type ReplicatorOptions =
  & Omit<CopyParts, "holders" | "health" | "placement" | "copyStore">
  & {
    readonly stamps: DiskStamps;
    readonly lease: OwnerLease;
    readonly recovered: Omit<RecoveredRecords, "count">;
    /** False for `records.copies: 1`. */
    readonly makesCopies: boolean;
    readonly mayRenumber: (partition: Partition) => boolean;
  };

/** Composes ownership and copies, and answers the requests of other nodes about them. */
export class Replicator {
  readonly holders: Holders;
  readonly placement: CopyPlacement;
  readonly claims: Claims;
  readonly losses: Losses;
  readonly epochs: Epochs;
  readonly driver: OwnerDriver;
  readonly recordRepair: RecordRepair;
  readonly status: CopyStatus;
  readonly letters: LetterCopies;
  readonly letterStore: LetterStore;
  readonly letterRecovery: LetterRecovery;
  readonly copyStore: CopyStore;
  readonly replayed: ReplayedLetters;
  readonly #comparisons: Comparisons;
  readonly #adoption: LetterAdoption;
  readonly #offers: Offers;
  readonly #lostKeys: LostKeys;
  readonly #verification: Verification;
  readonly #upkeep: Upkeep;
  #subscriptions: readonly Cancel[] = [];

  /** Each part gets only parts that are built before it. `connect` closes the one cycle. */
  constructor(private readonly options: ReplicatorOptions) {
    const node = { ...options.recovered, ...options };

    // What this node stores, and what it knows about the others.
    const holders = this.holders = new Holders(node);
    const health = new NodeHealth(node);
    const placement = this.placement = new CopyPlacement({ ...node, holders });
    const copyStore = this.copyStore = new CopyStore(node);
    const letterStore = this.letterStore = new LetterStore(node);
    const replayed = this.replayed = new ReplayedLetters({ ...node, letterStore });
    const losses = this.losses = new Losses(node);
    this.#lostKeys = new LostKeys(node.buffer, node.writer);
    const stores = { ...node, holders, health, placement, copyStore, letterStore, replayed };

    // The role of each partition.
    const onDeliverable = (partition: Partition): void => {
      node.events.onDeliverable(partition);
      losses.check({ sourceId: partition.sourceId, partition: partition.number });
    };
    const events = { ...node.events, onDeliverable };
    const epochs = this.epochs = new Epochs({ ...stores, events });
    const driver = this.driver = new OwnerDriver({ ...stores, epochs });
    const parts = { ...stores, driver };

    // Moves of partitions.
    const comparisons = this.#comparisons = new Comparisons(parts);
    const claims = this.claims = new Claims({ ...parts, comparisons, roles: driver });
    const handOver = new HandOver({ ...parts, claims, comparisons });
    const recovery = new CopyRecovery({ ...parts, claims, comparisons });
    this.#offers = new Offers({ ...parts, comparisons, recovery });

    // Repairs, and dead letters.
    const recordRepair = this.recordRepair = new RecordRepair(parts);
    const letterRecovery = this.letterRecovery = new LetterRecovery(parts);
    const verification = new Verification({ ...parts, letterRecovery, recordRepair });
    this.#verification = verification;
    const adoption = this.#adoption = new LetterAdoption(parts);
    const letters = this.letters = new LetterCopies({
      ...parts,
      verification,
      adoption,
      recovery: letterRecovery,
      state: driver.core.letters,
    });

    const workerKeys = new WorkerKeys(parts);
    const upkeep = this.#upkeep = new Upkeep({ ...parts, workerKeys, claims, letters, adoption });
    this.status = new CopyStatus({ ...parts, verification });
    driver.connect({
      records: new RecordCopies(parts),
      letters,
      tasks: new Tasks({ ...parts, handOver, recovery }),
      upkeep,
    });
  }

  /** Call at once; `onStarted` follows. */
  start(): void {
    const { plane } = this.options;
    if (this.options.makesCopies && this.holders.all.length > 0) this.epochs.holdOffsets();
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
    void this.#verification.run();
  }

  stop(): void {
    for (const cancel of this.#subscriptions) cancel();
    for (const part of [this.options.start, this.#upkeep, this.driver, this.claims]) part.stop();
  }

  /** The handlers fail with ConveyorError `unavailable`. */
  createHandlers(): PeerHandlers<CopyRequestType> {
    const { copyStore, letterStore, options: { plane, start } } = this;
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
      "letters/digests": ifRunning((request) => this.#adoption.listDigests(request)),
      "letters/list": ifRunning(letterStore.handlers["letters/list"]),
      inventory: ifRunning(({ origin, partitions }) => copyStore.inventory(origin, partitions)),
      drop: ifRunning(({ origin, token, partitions }) => copyStore.drop(origin, token, partitions)),
      offer: ifRunning((offer) => this.#offers.answer(offer)),
      fetch: ifRunning(({ number, ...id }) => copyStore.find(id, BigInt(number))),
      room: ifRunning((request) => this.#comparisons.roomFor(request)),
      presence: ifRunning(() => this.presentSince() ?? null),
    };
  }

  /** Whether the log records which dead letters are replayed or discarded. */
  get hasTombstones(): boolean {
    return this.placement.isOn;
  }

  /** What the store keeps of a dead letter during its replay. */
  keepReplayed(letter: NewDeadLetter): NewDeadLetter[] {
    if (!this.hasTombstones) return [];
    this.#upkeep.schedule();
    return [this.replayed.keep(letter)];
  }

  /** The `since` of this node's presence; undefined while its copies must not count. */
  presentSince(): Revision | undefined {
    const { nodeId, plane, start } = this.options;
    const presence = findPresence(plane.localState.presences, nodeId);
    const isPresent = start.isRunning && this.#verification.isDone && presence?.isAway !== true;
    return isPresent ? presence?.since ?? 0 : undefined;
  }

  #onStateChanged(): void {
    const { plane: { localState }, start, stamps } = this.options;
    if (!start.isRunning) return;
    stamps.schedule();
    this.#lostKeys.update(localState);
    this.driver.updateNodes();
  }
}
