import type { Millis, NodeId } from "../../../base/mod.ts";

/** `idle`: only the holder of dead letters has to be watched. */
export type Pace = "busy" | "idle";

/** Functions, since some take O(partitions). */
export type UpkeepNeeds = {
  /** Copies to delete, dead letters to adopt, replays to remove, or a return to report. */
  readonly hasChores: () => boolean;
  /** Whether the node is starting, has a gap or copied records, or has to report an absence. */
  readonly dependsOnOthers: () => boolean;
  readonly hasCopiedLetters: () => boolean;
};

/** The copies that a node holds of one partition. */
export type HeldCopies = {
  readonly hasOwner: boolean;
  readonly count: number;
  readonly finishedCount: number;
  /** Whether the oldest was already there in the last round. */
  readonly hasSurvivedRound: boolean;
};

const PAUSE_MS: Readonly<Record<Pace, Millis>> = { busy: 250, idle: 2_000 };
/** A round visits the copies of every partition, so many of them make the pause longer. */
const PARTITIONS_PER_MS = 100;

/** Undefined if the node needs no further round. */
export function nextPace(needs: UpkeepNeeds): Pace | undefined {
  if (needs.hasChores() || needs.dependsOnOthers()) return "busy";
  return needs.hasCopiedLetters() ? "idle" : undefined;
}

export function pauseOf(pace: Pace, partitionCount: number): Millis {
  return Math.max(PAUSE_MS[pace], partitionCount / PARTITIONS_PER_MS);
}

/** A scheduled round is replaced only by an earlier one. */
export function mustSchedule(pace: Pace, scheduled: Pace | undefined): boolean {
  return scheduled === undefined || (scheduled === "idle" && pace === "busy");
}

/** Whether the round has to ask the leader which nodes are silent. */
export function mustCheckHealth(needs: UpkeepNeeds, hasStalledCopies: boolean): boolean {
  return hasStalledCopies || needs.dependsOnOthers() || needs.hasCopiedLetters();
}

/** Stalled copies are claimed if they have no owner, or once their owner is overdue. */
export function areStalled(
  { hasOwner, count, finishedCount, hasSurvivedRound }: HeldCopies,
): boolean {
  return hasOwner ? finishedCount === 0 && hasSurvivedRound : finishedCount < count;
}

/** The leader refuses a claim before the owner's timeout. */
export function findOverdue(
  silences: ReadonlyMap<NodeId, Millis>,
  ownerTimeoutMs: Millis,
): NodeId[] {
  return [...silences].filter(([, silentMs]) => silentMs >= ownerTimeoutMs).map(([id]) => id);
}
