/** Keeps a file in its partition when `path` is edited, so that its offset and the ids of its records stay valid. */
import { join, relative, resolve } from "../../../base/paths/mod.ts";
import { readState } from "../../../formats/files/open_file.ts";
import { type FileChoice, isPattern } from "../file_pattern.ts";
import { lastChangeOf, parsePosition } from "../file_position.ts";
import { partitionOf } from "../path_partitions.ts";

export type PartitionOf = (name: string) => number;

type Positions = ReadonlyMap<number, Uint8Array>;

/** The partition of a source whose `path` names one file. */
const SINGLE = 0;

/** Returns the function that gives each file of `path` its partition. */
export async function keepPartitions(
  path: FileChoice["path"],
  positions: Positions,
): Promise<PartitionOf> {
  const stored = new Set(positions.keys());
  if (typeof path === "string") {
    if (isPattern(path)) return partitionOf;
    return (name) => stored.has(SINGLE) ? SINGLE : findStored(name, stored) ?? SINGLE;
  }
  const single = await findSingleFile(path.filter((it) => !isPattern(it)), positions);
  return (name) =>
    single !== undefined && resolve(name) === resolve(single)
      ? SINGLE
      : findStored(name, stored) ?? partitionOf(name);
}

/** A file can have been read by its relative or by its absolute path. */
function findStored(name: string, stored: Pick<Positions, "has">): number | undefined {
  return [join(name), resolve(name), relative(".", name)].values().map(partitionOf)
    .find((it) => stored.has(it));
}

/**
 * Finds the item of a list that was the only path before. A position has no name, so this is the file
 * with the same inode, else with the same size, else the first.
 * The loader verifies the choice by its checksum.
 */
async function findSingleFile(
  names: readonly string[],
  positions: Positions,
): Promise<string | undefined> {
  const position = positions.get(SINGLE);
  if (position === undefined) return undefined;
  const [inode, size] = parsePosition(position).file ?? [];
  const unread: { readonly name: string; readonly size: number | undefined }[] = [];
  for (const name of names) {
    const partition = findStored(name, positions);
    const own = partition === undefined ? undefined : positions.get(partition);
    if (own !== undefined && lastChangeOf(own) >= lastChangeOf(position)) continue;
    const state = await readState(name).catch(() => undefined);
    if (state !== undefined && state.inode === inode) return name;
    if (own === undefined) unread.push({ name, size: state?.size });
  }
  return (unread.find((it) => size !== undefined && it.size === size) ?? unread[0])?.name;
}
