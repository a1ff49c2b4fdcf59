import type { LogIndex, NodeId, NodeLimits } from "../../base/mod.ts";
import type { Member } from "../raft/mod.ts";
import type { EventHistory } from "../state/mod.ts";
import type { ClusterTransport } from "../transport/mod.ts";
import type { Applier } from "./consensus/applier.ts";
import type { RaftDriver } from "./consensus/raft_driver.ts";
import type { NodeOptions } from "./node_options.ts";
import type { LogTail } from "./snapshots/log_tail.ts";
import { SnapshotReceiver } from "./snapshots/snapshot_receiver.ts";
import { SnapshotSender } from "./snapshots/snapshot_sender.ts";
import { SnapshotTaker } from "./snapshots/snapshot_taker.ts";
import type { StatsCollector } from "./stats_collector.ts";

export type NodeSnapshots = {
  readonly taker: SnapshotTaker;
  readonly sender: SnapshotSender;
  readonly receiver: SnapshotReceiver;
};

/** What snapshots need of the rest of the node. */
type NodeParts = {
  readonly driver: RaftDriver;
  readonly applier: Applier;
  readonly transport: ClusterTransport;
  readonly stats: StatsCollector;
  readonly limits: NodeLimits;
  /** Index of the stored snapshot; 0 if there is none. */
  readonly lastIndex: LogIndex;
  readonly tail: LogTail;
  readonly recentEvents: () => EventHistory;
  readonly onStateReplaced: (history: EventHistory) => void;
  readonly onMembersReplaced: () => void;
  readonly fail: (problem: string, error: unknown) => void;
};

/** Connects the taking, sending and receiving of snapshots to each other and to the node. */
export function createSnapshots(options: NodeOptions, parts: NodeParts): NodeSnapshots {
  const { stores, settings, clock, timers, logger } = options;
  const { driver, applier, stats, onStateReplaced, onMembersReplaced, fail } = parts;
  const { core } = driver;
  const common = { ...parts, clock, timers, store: stores.snapshots };
  const taker = new SnapshotTaker({
    ...common,
    interval: settings.snapshotInterval,
    phase: snapshotPhase(stores.identity.get().nodeId, core.membership?.members ?? []),
    isSending: () => sender.isSending,
    replicatedIndex: () => Math.min(...core.peers().map(({ matchIndex }) => matchIndex)),
    onTaken: (snapshot, durationMs) => {
      stats.onSnapshotTaken(snapshot, durationMs);
      const { position: { index }, bytes } = snapshot;
      logger.info("took a snapshot", { index, bytes });
    },
    onDelayed: ({ message }) => logger.warn(`${message}; the log grows until there is some`),
    onFailure: (error) => fail("the snapshot cannot be written", error),
  });
  const sender = new SnapshotSender({
    ...common,
    onEnded: (peer) => void driver.step({ type: "snapshot_failed", peer }),
    onFailure: (error) => fail("the snapshot cannot be read", error),
  });
  const receiver = new SnapshotReceiver({
    ...common,
    onReceived: (snapshot, state, history) =>
      driver.restore(snapshot, () => {
        const { position } = snapshot;
        applier.replace(state, position);
        onStateReplaced(history);
        stats.onSnapshotRestored(snapshot);
        taker.onRestored(position.index);
        // The core adopts the members of the snapshot only after this callback.
        queueMicrotask(onMembersReplaced);
        logger.info("received a snapshot", { index: position.index });
      }),
    onRejected: ({ message }) => logger.warn("rejected a snapshot", { reason: message }),
    onFailure: (error) => fail("the snapshot cannot be stored", error),
  });
  return { taker, sender, receiver };
}

/** Distributes the members evenly over the snapshot interval. */
function snapshotPhase(id: NodeId, members: readonly Member[]): number {
  const position = members.findIndex((member) => member.id === id);
  return Math.max(0, position) / Math.max(1, members.length);
}
