/**
 * Encoded commands, as the log stores them: a format version (1 byte), the leader's wall clock
 * (float64, big endian), and the msgpack record [type number, ...fields]. The clock has a fixed
 * position, so that a leader can stamp a forwarded command without decoding it.
 */
import {
  ConveyorError,
  dataViewOf,
  FatalError,
  type Millis,
  STATE_LIMITS,
} from "../../base/mod.ts";
import { CHECKPOINT_COMMANDS } from "./checkpoints/codec.ts";
import { type Command, COMMAND_TYPES, type CommandType, type StampedCommand } from "./command.ts";
import { FEATURE_COMMANDS } from "./features/codec.ts";
import { GROUP_COMMANDS } from "./groups/codec.ts";
import { JOB_COMMANDS } from "./jobs/codec.ts";
import { PROBLEM_COMMANDS } from "./problems/codec.ts";
import { NOTICE_COMMANDS } from "./notices/codec.ts";
import { PIPELINE_COMMANDS } from "./pipelines/codec.ts";
import { RETENTION_COMMANDS } from "./retention/codec.ts";
import { SERVICE_COMMANDS } from "./services/codec.ts";
import { SIDECAR_COMMANDS } from "./sidecars/codec.ts";
import { RESTORE_COMMANDS } from "./snapshot/restore_command.ts";
import { SOURCE_COMMANDS } from "./sources/codec.ts";
import { TOKEN_COMMANDS } from "./tokens/codec.ts";
import { type ByType, type CommandCodecs, packed } from "./encoding/codec.ts";
import {
  DecodeError,
  encodeToSharedBuffer,
  FieldReader,
  type Packed,
} from "./encoding/record_codec.ts";

const FORMAT_VERSION = 1;
const STAMP_OFFSET = 1;
const RECORD_OFFSET = 9;

const TYPES = new Map<number, CommandType>(
  Object.keys(COMMAND_TYPES).filter(isCommandType).map((
    type,
  ) => [COMMAND_TYPES[type].number, type]),
);

const FIELDS: CommandCodecs<Command> = {
  ...CHECKPOINT_COMMANDS,
  ...FEATURE_COMMANDS,
  ...GROUP_COMMANDS,
  ...JOB_COMMANDS,
  ...NOTICE_COMMANDS,
  ...PROBLEM_COMMANDS,
  ...PIPELINE_COMMANDS,
  ...RESTORE_COMMANDS,
  ...RETENTION_COMMANDS,
  ...SERVICE_COMMANDS,
  ...SIDECAR_COMMANDS,
  ...SOURCE_COMMANDS,
  ...TOKEN_COMMANDS,
};

/**
 * Throws ConveyorError: `invalid_argument` for values that cannot be restored exactly (ill-formed
 * strings, numbers out of range), `resource_exhausted` for a command over the size limit.
 */
export function encodeCommand({ at, command }: StampedCommand): Uint8Array {
  const record = encodeToSharedBuffer(packCommand(command.type, command));
  const length = RECORD_OFFSET + record.length;
  const limit = STATE_LIMITS.commandBytes;
  if (length > limit) {
    throw new ConveyorError(
      "resource_exhausted",
      `command is ${length} bytes; the limit is ${limit}`,
    );
  }
  const bytes = new Uint8Array(length);
  bytes[0] = FORMAT_VERSION;
  bytes.set(record, RECORD_OFFSET);
  stampCommand(bytes, at);
  return bytes;
}

/** Sets the wall clock of an encoded command in place. */
export function stampCommand(bytes: Uint8Array, at: Millis): void {
  if (!isTime(at)) throw new RangeError(`${at} is not a time`);
  dataViewOf(bytes).setFloat64(STAMP_OFFSET, at);
}

/**
 * Decodes a command from the log. Throws FatalError if this version cannot read it: skipping the
 * entry would make this replica diverge from the others.
 */
export function decodeCommand(bytes: Uint8Array): StampedCommand {
  try {
    return readCommand(bytes);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new FatalError(`cannot read a log entry: ${error.message}`);
  }
}

/**
 * Decodes a command that another node forwarded. Throws ConveyorError `invalid_argument` if this
 * version cannot read it: it is not in the log yet, so rejecting it is safe.
 */
export function decodeProposal(bytes: Uint8Array): StampedCommand {
  try {
    return readCommand(bytes);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new ConveyorError(
      "invalid_argument",
      `cannot read a forwarded command: ${error.message}`,
    );
  }
}

function readCommand(bytes: Uint8Array): StampedCommand {
  const version = bytes[0];
  if (version !== FORMAT_VERSION) {
    throw new DecodeError(
      `format version ${version} is not supported; this node supports version ${FORMAT_VERSION}`,
    );
  }
  if (bytes.length < RECORD_OFFSET) throw new DecodeError(`${bytes.length} bytes are too few`);
  const at = dataViewOf(bytes).getFloat64(STAMP_OFFSET);
  if (!isTime(at)) throw new DecodeError(`${at} is not a time`);
  const fields = FieldReader.decode(bytes.subarray(RECORD_OFFSET));
  const number = fields.integer();
  const type = TYPES.get(number);
  if (type === undefined) {
    throw new DecodeError(`command type ${number} is unknown; a newer version wrote it`);
  }
  const command = FIELDS[type].read(fields);
  fields.expectEnd();
  return { at, command };
}

/** Generic, so that the compiler relates the command to the codec of its type. */
function packCommand<T extends CommandType>(
  type: T,
  command: ByType<Command>[T],
): readonly Packed[] {
  return packed(FIELDS[type], command, COMMAND_TYPES[type].number);
}

function isCommandType(name: string): name is CommandType {
  return Object.hasOwn(COMMAND_TYPES, name);
}

function isTime(at: Millis): boolean {
  return Number.isFinite(at) && at >= 0;
}
