// Data directories with the files of a real node, for tests that damage them.

import { join } from "@std/path";
import type { ClusterId, Incarnation } from "../../../lib/base/mod.ts";
import { NODE_LIMITS, nodeId, STORAGE_LIMITS } from "../../../lib/base/mod.ts";
import { type RecoveredNode, recoverNode } from "../../../lib/cluster/node/recovery.ts";
import { encodeMembership, type Entry, type Membership } from "../../../lib/cluster/raft/mod.ts";
import {
  decodeCommand,
  encodeCommand,
  encodeSnapshot,
  fingerprint,
  ReplicatedState,
} from "../../../lib/cluster/state/mod.ts";
import { type DataDir, openDataDir } from "../../../lib/cluster/storage/mod.ts";

export const NODE = nodeId(1);
const INCARNATION = "0011223344556677" as Incarnation;

export const MEMBERSHIP: Membership = {
  clusterId: "c0ffee" as ClusterId,
  index: 1,
  members: [1, 2, 3].map((id) => ({
    id: nodeId(id),
    address: `127.0.0.1:${id}`,
    incarnation: id === 1 ? INCARNATION : `other-${id}` as Incarnation,
    voter: true,
  })),
};

export function openDir(path: string, node = NODE): Promise<DataDir> {
  return openDataDir(path, node, () => INCARNATION);
}

/** Returns an entry of about `size` bytes that commits an offset. */
export function commandEntry(index: number, term: number, size = 40): Entry {
  const command = {
    type: "commit_offset" as const,
    sourceId: `source-${index % 7}`.padEnd(size, "x"),
    partition: index % 3,
    offset: BigInt(index),
    timestamp: undefined,
    reset: false,
  };
  return { index, term, kind: "command", data: encodeCommand({ at: index, command }) };
}

export function membershipEntry(membership = MEMBERSHIP): Entry {
  const { index } = membership;
  return { index, term: 1, kind: "membership", data: encodeMembership(membership) };
}

/** Publishes a snapshot of the state after `entries`. */
export async function publishSnapshot(dir: DataDir, entries: readonly Entry[]): Promise<void> {
  const state = new ReplicatedState();
  for (const { index, kind, data } of entries) {
    if (kind === "command") state.apply(decodeCommand(data), index);
  }
  const { index, term } = entries.at(-1)!;
  const writer = await dir.snapshots.create({ position: { index, term }, membership: MEMBERSHIP });
  for (const chunk of encodeSnapshot(state.freeze(), STORAGE_LIMITS.valueBytes)) {
    await writer.write(chunk);
  }
  await writer.publish();
}

/**
 * Fills an empty directory with 200 entries in two terms, one of them large. The snapshot ends at
 * entry 120, the log starts after entry 80.
 */
export async function fillDir(path: string): Promise<void> {
  const first = await openDir(path);
  await first.log.recover(() => {});
  const early = [
    membershipEntry(),
    ...Array.from({ length: 119 }, (_, i) => commandEntry(i + 2, 1, i === 50 ? 200_000 : 40)),
  ];
  const hardState = { term: 1, votedFor: nodeId(1) };
  await first.log.append({ hardState, entries: early, commitIndex: 118 });
  first.identity.update({ clusterId: MEMBERSHIP.clusterId, term: 1 });
  await publishSnapshot(first, early);
  await first.log.compact({ index: 80, term: 1 });
  await appendUpTo(first, 121, 200, 2);
  first.close();
}

/** Appends entries to a directory that `fillDir` created, five per write. */
export async function appendUpTo(
  dir: DataDir,
  from: number,
  to: number,
  term: number,
): Promise<void> {
  const hardState = { term, votedFor: nodeId(2) };
  await dir.log.append({ hardState, entries: [], commitIndex: from - 1 });
  dir.identity.update({ term });
  for (let index = from; index <= to; index += 5) {
    const entries = Array.from({ length: 5 }, (_, i) => commandEntry(index + i, term));
    await dir.log.append({ hardState: undefined, entries, commitIndex: index - 1 });
  }
}

/** Copies all files in the state in which a crash would leave them now. */
export async function copyDir(from: string, to: string): Promise<void> {
  await Deno.mkdir(to, { recursive: true });
  for await (const { name, isDirectory } of Deno.readDir(from)) {
    if (isDirectory) await copyDir(join(from, name), join(to, name));
    else await Deno.copyFile(join(from, name), join(to, name));
  }
}

/** Everything that a node has acknowledged and must still have after a restart. */
export type Remembered = {
  readonly hardState: RecoveredNode["raft"]["hardState"];
  readonly lastIndex: number;
  readonly clusterId: ClusterId | undefined;
  readonly state: string;
};

/** Recovers the directory like a node at its start. Throws the error that would stop the node. */
export async function startOn(path: string, node = NODE): Promise<Remembered> {
  const dir = await openDir(path, node);
  try {
    return remembered(await recoverNode(dir, dir.identity.get(), NODE_LIMITS));
  } finally {
    dir.close();
  }
}

function remembered({ raft, state, position }: RecoveredNode): Remembered {
  for (const { index, kind, data } of raft.entries) {
    if (index > position.index && kind === "command") state.apply(decodeCommand(data), index);
  }
  return {
    hardState: raft.hardState,
    lastIndex: raft.lastIndex,
    clusterId: raft.memberships.at(-1)?.clusterId,
    state: fingerprint(state),
  };
}
