import { crc32 } from "node:zlib";
import {
  ConveyorError,
  FatalError,
  type LogIndex,
  type NodeLimits,
  type Term,
} from "../../base/mod.ts";
import {
  decodeMembership,
  type Entry,
  type HardState,
  type LogPosition,
  type Membership,
  ORIGIN,
  type RecoveredState,
} from "../raft/mod.ts";
import {
  decodeCommand,
  estimateEventBytes,
  type EventHistory,
  nextState,
  ReplicatedState,
  type ServiceEvent,
  SnapshotDecoder,
} from "../state/mod.ts";
import {
  dataLossAdvice,
  type Identity,
  type LogStore,
  type RecoveredLog,
  type SnapshotStore,
  type StoredSnapshot,
} from "../storage/mod.ts";
import { toFatalError } from "./consensus/raft_driver.ts";
import { LogTail, type TailLimits } from "./snapshots/log_tail.ts";
import { ChangeHistory } from "./watches/change_history.ts";

/** Snapshot chunks that are read at once. */
const CHUNKS_PER_READ = 16;

/** The state of a node after a restart. */
export type RecoveredNode = {
  readonly raft: RecoveredState;
  readonly state: ReplicatedState;
  readonly snapshot: StoredSnapshot | undefined;
  /** The last entry that is applied to `state`. */
  readonly position: LogPosition;
  /** The events before that position, as far as they are known. */
  readonly history: ChangeHistory<ServiceEvent>;
  /** Has the entries of the log up to `position`. */
  readonly tail: LogTail;
};

type Stores = { readonly log: LogStore; readonly snapshots: SnapshotStore };
type RecoveryLimits = Pick<NodeLimits, "historyEvents" | "historyBytes"> & TailLimits;

/**
 * Reads the snapshot and the log, and applies the entries that are known to be committed. Throws
 * FatalError, without changing the stores, if any data is damaged, lost or contradictory: such a node
 * must not take part in the cluster.
 */
export async function recoverNode(
  stores: Stores,
  identity: Identity,
  limits: RecoveryLimits,
): Promise<RecoveredNode> {
  try {
    return await recover(stores, identity, limits);
  } catch (error) {
    throw toFatalError("the stored data cannot be read", error);
  }
}

/** Applies the entries that a starting node does not apply yet. Throws FatalError if it cannot. */
export function applyUncommitted({ raft, state }: RecoveredNode): ReplicatedState {
  for (const { index, kind, data } of raft.entries) {
    if (kind !== "command") continue;
    try {
      state = nextState(state, state.apply(decodeCommand(data), index));
    } catch (error) {
      throw new FatalError(`log entry ${index} cannot be applied: ${error}`);
    }
  }
  return state;
}

async function recover(
  { log: logStore, snapshots }: Stores,
  identity: Identity,
  limits: RecoveryLimits,
): Promise<RecoveredNode> {
  const snapshot = await snapshots.latest();
  const { state, history } = snapshot === undefined
    ? { state: new ReplicatedState(), history: NO_HISTORY }
    : await readSnapshot(snapshots, snapshot);
  const replay = new Replay(state, history, snapshot, limits);
  const log = await logStore.recover((entry, isCommitted) => replay.visit(entry, isCommitted));
  const position = snapshot?.position ?? ORIGIN;
  if (continuesFrom(log, position)) {
    verifyIdentity(identity, log, replay.memberships.at(-1));
    return result(log, replay, snapshot);
  }
  verifyIdentity(identity, log, snapshot?.membership);
  await logStore.reset(position);
  const { index: lastIndex, term } = position;
  const hardState = raiseTerm(log.hardState, term);
  const emptyLog = { ...log, hardState, base: position, termRuns: [], lastIndex };
  return result(emptyLog, new Replay(state, history, snapshot, limits), snapshot);
}

function result(
  { hardState, base, termRuns, lastIndex }: RecoveredLog,
  { state, position, history, entries, memberships, tail }: Replay,
  snapshot: StoredSnapshot | undefined,
): RecoveredNode {
  const applied = position.index;
  const raft = { hardState, base, termRuns, lastIndex, applied, entries, memberships };
  return { raft, state, snapshot, position, history, tail };
}

function raiseTerm(hardState: HardState, term: Term): HardState {
  return hardState.term < term ? { term, votedFor: undefined } : hardState;
}

const NO_HISTORY: EventHistory = { afterRevision: 0, events: [] };

/** Throws ConveyorError `data_loss` or FatalError if the snapshot is damaged. */
async function readSnapshot(
  store: SnapshotStore,
  snapshot: StoredSnapshot,
): Promise<{ readonly state: ReplicatedState; readonly history: EventHistory }> {
  const decoder = new SnapshotDecoder();
  let checksum = 0;
  for (let first = 0; first < snapshot.chunks; first += CHUNKS_PER_READ) {
    for (const chunk of await store.read(snapshot, first, CHUNKS_PER_READ) ?? []) {
      checksum = crc32(chunk, checksum);
      decoder.push(chunk);
    }
  }
  if (checksum !== snapshot.checksum) {
    throw new ConveyorError("data_loss", "the stored snapshot does not match its checksum");
  }
  return { state: decoder.finish(), history: decoder.history };
}

/** Applies committed entries and collects the others while the log is read. */
class Replay {
  readonly entries: Entry[] = [];
  readonly history: ChangeHistory<ServiceEvent>;
  readonly memberships: Membership[];
  readonly tail: LogTail;
  position: LogPosition;

  constructor(
    public state: ReplicatedState,
    { afterRevision, events }: EventHistory,
    snapshot: StoredSnapshot | undefined,
    limits: RecoveryLimits,
  ) {
    this.position = snapshot?.position ?? ORIGIN;
    this.history = new ChangeHistory({
      events: limits.historyEvents,
      bytes: limits.historyBytes,
      estimateBytes: estimateEventBytes,
    }, afterRevision);
    this.tail = new LogTail(limits);
    this.history.reset(afterRevision, events);
    this.memberships = snapshot === undefined ? [] : [snapshot.membership];
  }

  visit(entry: Entry, isCommitted: boolean): void {
    const isInSnapshot = entry.index <= this.position.index;
    if (isInSnapshot || isCommitted) this.tail.add(entry);
    if (isInSnapshot) return;
    if (entry.kind === "membership") this.memberships.push(decodeMembership(entry));
    if (!isCommitted) {
      this.entries.push(entry);
      return;
    }
    if (entry.kind === "command") {
      const result = this.state.apply(decodeCommand(entry.data), entry.index);
      this.state = nextState(this.state, result);
      if (result.event !== undefined) this.history.push(result.event);
      if (result.backup !== undefined) this.history.reset(entry.index, []);
    }
    this.position = { index: entry.index, term: entry.term };
  }
}

/**
 * Whether the log continues from the snapshot. A crash after a received snapshot was published, but
 * before the log was reset, leaves a log that ends before the snapshot or contradicts it. The snapshot
 * contains committed state, so such a log is replaced. Throws FatalError if no crash explains the
 * difference.
 */
function continuesFrom(log: RecoveredLog, { index, term }: LogPosition): boolean {
  const { base, commitIndex } = log;
  if (index < base.index) {
    const problem = index === 0 ? "there is no snapshot" : `the snapshot ends at entry ${index}`;
    throw new FatalError(`the log starts after entry ${base.index}, but ${problem}`);
  }
  if (termAt(log, index) === term) return true;
  if (index > Math.max(base.index, commitIndex)) return false;
  throw new FatalError(
    `committed entry ${index} has another term in the log than in the snapshot (${term})`,
  );
}

function termAt({ base, termRuns, lastIndex }: RecoveredLog, index: LogIndex): number | undefined {
  if (index === base.index) return base.term;
  if (index > lastIndex) return undefined;
  return termRuns.findLast((run) => run.index <= index)?.term;
}

/** Compares the database with the identity file, to detect a lost or older database. */
function verifyIdentity(
  { nodeId, term, clusterId, agreed }: Identity,
  { hardState }: RecoveredLog,
  membership: Membership | undefined,
): void {
  if (hardState.term < term) {
    throw new FatalError(
      `node ${nodeId} has reached term ${term}, but its database only contains term ` +
        `${hardState.term}: ${dataLossAdvice(nodeId)}`,
    );
  }
  if (clusterId === undefined) return;
  if (membership === undefined) {
    // A node that was added later starts without a log.
    if (agreed === undefined) return;
    throw new FatalError(`the log of node ${nodeId} is empty: ${dataLossAdvice(nodeId)}`);
  }
  if (membership.clusterId !== clusterId) {
    throw new FatalError(
      `node ${nodeId} belongs to cluster ${clusterId}, but its log to ${membership.clusterId}`,
    );
  }
}
