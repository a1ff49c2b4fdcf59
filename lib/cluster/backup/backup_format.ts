/**
 * A backup: a line with the format, a line of JSON that describes the content, a snapshot of the
 * state, and the SHA-256 of everything before.
 */
import { createHash } from "node:crypto";
import {
  BACKUP_LIMITS,
  concatBytes,
  ConveyorError,
  FatalError,
  type Millis,
  type NodeId,
  type Revision,
} from "../../base/mod.ts";
import {
  encodeSnapshot,
  FEATURE_VERSION,
  type FrozenState,
  type ReplicatedState,
  SnapshotDecoder,
} from "../state/mod.ts";

const FORMAT_LINE = "conveyor-etl-router backup 1";
const CHECKSUM_BYTES = 32;
const LINE_FEED = 10;

/** Describes a backup. The names are part of the format. */
export type BackupInfo = {
  /** Version of the program that saved it. */
  readonly version: string;
  readonly featureVersion: number;
  readonly clusterId: string;
  /** Every revision that clients of the cluster have seen in this state is lower or equal. */
  readonly revision: Revision;
  readonly term: number;
  readonly createdAt: Millis;
  readonly services: number;
  readonly pipelines: number;
  /** Left out if there are none, as by the versions without jobs. */
  readonly jobs?: number;
  /** Records that waited for delivery. They are not part of the backup, except for `recordsOf`. */
  readonly waitingRecords: number;
  /** Nodes that did not say how many records they have. */
  readonly absentNodes: readonly NodeId[];
  /** The node whose records are restored together with this backup. */
  readonly recordsOf?: NodeId | undefined;
};

export type Backup = { readonly info: BackupInfo; readonly state: ReplicatedState };

/** Encodes lazily, so that the caller can do other work between chunks. */
export function* encodeBackup(info: BackupInfo, state: FrozenState): Generator<Uint8Array> {
  const hash = createHash("sha256");
  const header = new TextEncoder().encode(`${FORMAT_LINE}\n${JSON.stringify(info)}\n`);
  hash.update(header);
  yield header;
  for (const chunk of encodeSnapshot(state, BACKUP_LIMITS.chunkBytes)) {
    hash.update(chunk);
    yield chunk;
  }
  yield hash.digest();
}

/**
 * Reads and verifies a backup. `name` is for errors. Throws ConveyorError: `invalid_argument` if it is
 * something else, `failed_precondition` if a newer version saved it, `data_loss` if it is damaged.
 */
export async function decodeBackup(
  chunks: AsyncIterable<Uint8Array>,
  name: string,
  onContent: (content: Uint8Array) => void = () => {},
): Promise<Backup> {
  const decoder = new SnapshotDecoder();
  try {
    const info = await verifyBackup(chunks, name, (content) => {
      decoder.push(content);
      onContent(content);
    });
    return { info, state: decoder.finish() };
  } catch (error) {
    const isDamage = error instanceof FatalError ||
      (error instanceof ConveyorError && error.code === "data_loss");
    throw isDamage ? damaged(name) : error;
  }
}

/** Like `decodeBackup`, but only checks header and checksum. Passes the content on. */
export async function verifyBackup(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  name: string,
  onContent: (content: Uint8Array) => void = () => {},
): Promise<BackupInfo> {
  const hash = createHash("sha256");
  let info: BackupInfo | undefined;
  /** Bytes that may belong to the header or to the checksum. */
  let rest: Uint8Array = new Uint8Array();
  for await (const chunk of chunks) {
    rest = concatBytes([rest, chunk]);
    if (info === undefined) {
      const header = findHeader(rest, name);
      if (header === undefined) continue;
      info = header.info;
      hash.update(rest.subarray(0, header.byteLength));
      rest = rest.subarray(header.byteLength);
    }
    const content = rest.subarray(0, Math.max(0, rest.length - CHECKSUM_BYTES));
    hash.update(content);
    onContent(content);
    rest = rest.slice(content.length);
  }
  const isIntact = hash.digest().equals(rest);
  if (info === undefined || !isIntact) throw damaged(name);
  return info;
}

/** Reads the description at the beginning of a backup, without verifying the rest. */
export function decodeBackupInfo(beginning: Uint8Array, name: string): BackupInfo {
  const header = findHeader(beginning, name);
  if (header === undefined) throw damaged(name);
  return header.info;
}

/** Returns undefined if `bytes` ends before the header does. */
function findHeader(
  bytes: Uint8Array,
  name: string,
): { readonly info: BackupInfo; readonly byteLength: number } | undefined {
  const format = new TextDecoder().decode(bytes.subarray(0, FORMAT_LINE.length));
  const formatEnd = bytes.indexOf(LINE_FEED);
  if (!FORMAT_LINE.startsWith(format) || (formatEnd >= 0 && formatEnd !== FORMAT_LINE.length)) {
    throw notReadable(name, format);
  }
  const end = formatEnd < 0 ? -1 : bytes.indexOf(LINE_FEED, formatEnd + 1);
  if (end < 0) {
    if (bytes.length > BACKUP_LIMITS.headerBytes) throw damaged(name);
    return undefined;
  }
  const info = parseInfo(bytes.subarray(formatEnd + 1, end), name);
  if (info.featureVersion > FEATURE_VERSION) throw isNewer(name, `version ${info.version}`);
  return { info, byteLength: end + 1 };
}

function parseInfo(line: Uint8Array, name: string): BackupInfo {
  try {
    return JSON.parse(new TextDecoder().decode(line)) as BackupInfo;
  } catch {
    throw damaged(name);
  }
}

function notReadable(name: string, format: string): ConveyorError {
  const isOtherFormat = format.startsWith(FORMAT_LINE.slice(0, -1));
  return isOtherFormat
    ? isNewer(name, "a newer version")
    : new ConveyorError("invalid_argument", `${name} is not a backup`);
}

function isNewer(name: string, version: string): ConveyorError {
  return new ConveyorError(
    "failed_precondition",
    `${name} was saved by ${version}, which this version cannot read; use the version that saved it, ` +
      "or a newer one",
  );
}

function damaged(name: string): ConveyorError {
  const message =
    `${name} is truncated or altered: its checksum does not match; use another backup`;
  return new ConveyorError("data_loss", message);
}
