/** Turns the position at which a run starts into the first state of its follower. */
import type { Millis } from "../../../base/mod.ts";
import { OpenFile, readState } from "../../../formats/files/open_file.ts";
import { openReader } from "../../../formats/record_reader.ts";
import type { FileAccess, ResumePoint } from "../../../steps/step.ts";
import {
  decodeFilePosition,
  type FilePosition,
  type HeadPosition,
  pendingPointOf,
} from "../file_position.ts";
import { findSiblings } from "../moved_file.ts";
import { readerAtOffset } from "../resume_reader.ts";
import { type LogState, START, withFile } from "./core/mod.ts";
import { decodeLog, type StoredLog } from "./log_position.ts";

export async function resumeLog(
  from: ResumePoint,
  name: string,
  files: FileAccess,
  now: Millis,
): Promise<StoredLog | undefined> {
  const older = decodeFilePosition(from);
  const pending = older === undefined ? pendingPointOf(from) : undefined;
  if (pending !== undefined) {
    // The records up to that point are to get their numbers again, as after a restore of the target.
    const log = await resumeLog(pending, name, files, now);
    return log && { ...log, state: readAgain(log.state, log.state.series?.key) };
  }
  const isOfHead = older !== undefined && !("mark" in older);
  return decodeLog(from, isOfHead ? await addChecksum(older, name, files) : older, now);
}

/** The state in which a file is read from its start. */
export function readAgain(state: LogState, key: number | undefined): LogState {
  if (key === undefined) return state;
  return withFile({ ...state, openLines: [] }, key, {
    phase: { kind: "missing", cause: "start" },
    cursor: START,
    backlog: { kind: "unread" },
  });
}

/** A position of 0.2.0 has no checksum. If its file is gone, it gets one that no file has. */
async function addChecksum(
  old: HeadPosition,
  name: string,
  files: FileAccess,
): Promise<FilePosition> {
  const { base, inode, offset } = old;
  const log = await files.resolve(name);
  const path = (await readState(log))?.inode === inode
    ? log
    : (await findSiblings(log, () => false)).find((it) => it.inode === inode)?.path;
  const file = path === undefined ? undefined : await OpenFile.open(await files.resolve(path));
  const options = { name, format: "raw", skipRows: 0 } as const;
  const reader = file &&
    await readerAtOffset(file, old, () => openReader(file, options)).finally(() => file.release());
  const { modifiedMs = 0 } = file?.openedState ?? await readState(log) ?? {};
  return {
    ...START,
    base,
    mark: reader?.mark ?? { offset, lineBreaks: 0, checksum: -1 },
    file: { inode, size: offset, modifiedMs, changedMs: modifiedMs },
    isSettled: false,
  };
}
