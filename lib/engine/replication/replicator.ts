import {
  type Cancel,
  ConveyorError,
  type Millis,
  type NodeId,
  type Revision,
} from "../../base/mod.ts";
import { findPresence, getOwnership } from "../../cluster/state/mod.ts";
import type { NewDeadLetter } from "../../cluster/storage/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import type { NodeParts } from "../node_parts.ts";
import type { PipelineView } from "../routing/pipeline_view.ts";
import type { RecoveredRecords } from "../store/recovery.ts";
import { Claims } from "../ownership/claims.ts";
import { HandOver, type HandOverOptions } from "../ownership/hand_over.ts";
import { Losses } from "../ownership/losses.ts";
import type { CopyRequestType, PeerHandlers } from "../peer_requests.ts";
import { Comparisons } from "./records/comparisons.ts";
import { CopyRecovery } from "./records/copy_recovery.ts";
import { CopyStatus } from "./copy_status.ts";
import { CopyStore } from "./records/copy_store.ts";
import type { DiskStamps } from "./nodes/disk_stamps.ts";
import { Epochs, type EpochsOptions } from "./epochs.ts";
import { Holders } from "./nodes/holders.ts";
import { LetterAdoption } from "./letters/letter_adoption.ts";
import { LetterCopies } from "./letter_copies.ts";
import { LetterRecovery } from "./letters/letter_recovery.ts";
import { LetterStore } from "./letters/letter_store.ts";
import { LostKeys } from "./records/lost_keys.ts";
import { NodeHealth } from "./nodes/node_health.ts";
import { Offers } from "./records/offers.ts";
import { OwnerDriver, type OwnerDriverOptions } from "./owner_driver.ts";
import { CopyPlacement } from "./nodes/placement.ts";
import { RecordCopies } from "./records/record_copies.ts";
import { RecordRepair } from "./record_repair.ts";
import { ReplayedLetters } from "./letters/replayed_letters.ts";
import { Tasks } from "./tasks.ts";
import { Upkeep } from "./upkeep.ts";
import { Verification } from "./verification.ts";
import { WorkerKeys } from "./records/worker_keys.ts";

/** What ownership and copies use of the record path, and the events that they report to it. */
export type ReplicatorPorts =
  & Pick<
    EpochsOptions,
    "writer" | "deadLetterIndex" | "start" | "onOwned" | "onDisowned" | "mayRenumber"
  >
  & Pick<HandOverOptions, "pushTo" | "onHandedOver">
  & Pick<OwnerDriverOptions, "lease" | "onCopied">
  & {
    readonly pipelines: PipelineView;
    readonly stamps: DiskStamps;
    readonly recovered: Omit<RecoveredRecords, "count">;
    /** False for `records.copies: 1`. */
    readonly makesCopies: boolean;
    readonly ownerTimeoutMs: Millis;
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
  constructor(private readonly node: NodeParts, private readonly ports: ReplicatorPorts) {
    const { nodeId, plane, buffer, store, timers, logger } = node;
    const { writer, deadLetterIndex, start, pipelines, recovered, ownerTimeoutMs, pushTo } = ports;

    // What this node stores, and what it knows about the others.
    const holders = this.holders = new Holders(node);
    const health = new NodeHealth({ ...node, start, ownerTimeoutMs });
    const placement = this.placement = new CopyPlacement({
      ...node,
      pipelines,
      holders,
      makesCopies: ports.makesCopies,
    });
    const copyStore = this.copyStore = new CopyStore({
      ...node,
      writer,
      storedCopies: recovered.storedCopies,
    });
    const letterStore = this.letterStore = new LetterStore({
      store,
      writer,
      buffer,
      deadLetterIndex,
      completeLetters: recovered.completeLetters,
      adoptedLetters: recovered.adoptedLetters,
    });
    const replayed = this.replayed = new ReplayedLetters({
      nodeId,
      buffer,
      store,
      writer,
      letterStore,
    });
    const losses = this.losses = new Losses(node);
    this.#lostKeys = new LostKeys(buffer, writer);

    // The role of each partition.
    const onOwned = (partition: Partition): void => {
      ports.onOwned(partition);
      losses.check({ sourceId: partition.sourceId, partition: partition.number });
    };
    const epochs = this.epochs = new Epochs({
      ...node,
      writer,
      deadLetterIndex,
      copyStore,
      holders,
      placement,
      start,
      syncedRevision: recovered.syncedRevision,
      lastReset: recovered.lastReset,
      onOwned,
      onDisowned: ports.onDisowned,
      mayRenumber: ports.mayRenumber,
    });
    const driver = this.driver = new OwnerDriver({
      ...node,
      start,
      holders,
      placement,
      epochs,
      lease: ports.lease,
      onCopied: ports.onCopied,
    });

    // Moves of partitions.
    const comparisons = this.#comparisons = new Comparisons({
      ...node,
      holders,
      copyStore,
      driver,
    });
    const claims = this.claims = new Claims({
      ...node,
      pipelines,
      start,
      placement,
      comparisons,
      roles: driver,
    });
    const handOver = new HandOver({
      ...node,
      writer,
      claims,
      placement,
      comparisons,
      pushTo,
      onHandedOver: ports.onHandedOver,
    });
    const recovery = new CopyRecovery({ ...node, copyStore, comparisons, start, claims, pushTo });
    this.#offers = new Offers({
      ...node,
      copyStore,
      comparisons,
      recovery,
      onOwned: ports.onOwned,
    });

    // Repairs, and dead letters.
    const recordRepair = this.recordRepair = new RecordRepair({
      ...node,
      writer,
      holders,
      health,
      placement,
      copyStore,
      start,
      replayed,
    });
    const letterRecovery = this.letterRecovery = new LetterRecovery({
      ...node,
      writer,
      deadLetterIndex,
      holders,
      health,
      placement,
      driver,
      replayed,
      unaskedHolders: recovered.unaskedHolders,
    });
    const verification = this.#verification = new Verification({
      logger,
      start,
      letterRecovery,
      recordRepair,
      copyStore,
      driver,
    });
    const adoption = this.#adoption = new LetterAdoption({
      ...node,
      holders,
      placement,
      letterStore,
      driver,
    });
    const letters = this.letters = new LetterCopies({
      ...node,
      holders,
      replayed,
      verification,
      adoption,
      recovery: letterRecovery,
      state: driver.core.letters,
    });

    const keys = new WorkerKeys({ ...node, holders, placement });
    const upkeep = this.#upkeep = new Upkeep({
      keys,
      plane,
      timers,
      ownerTimeoutMs,
      start,
      health,
      placement,
      driver,
      claims,
      copyStore,
      letters,
      replayed,
      adoption,
    });
    this.status = new CopyStatus({
      ...node,
      pipelines,
      holders,
      placement,
      driver,
      replayed,
      verification,
    });
    driver.connect({
      records: new RecordCopies({ ...node, writer, holders, start }),
      letters,
      tasks: new Tasks({ ...node, handOver, recovery }),
      upkeep,
    });
  }

  /** Call at once; `onStarted` follows. */
  start(): void {
    const { plane } = this.node;
    if (this.ports.makesCopies && this.holders.all.length > 0) this.epochs.holdOffsets();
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
    for (const part of [this.ports.start, this.#upkeep, this.driver, this.claims]) part.stop();
  }

  /** The handlers fail with ConveyorError `unavailable`. */
  createHandlers(): PeerHandlers<CopyRequestType> {
    const { copyStore, letterStore, node: { plane }, ports: { start } } = this;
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
    const { node: { nodeId, plane }, ports: { start } } = this;
    const presence = findPresence(plane.localState.presences, nodeId);
    const isPresent = start.isRunning && this.#verification.isDone && presence?.isAway !== true;
    return isPresent ? presence?.since ?? 0 : undefined;
  }

  #onStateChanged(): void {
    const { node: { plane: { localState } }, ports: { start, stamps } } = this;
    if (!start.isRunning) return;
    stamps.schedule();
    this.#lostKeys.update(localState);
    this.driver.updateNodes();
  }
}
