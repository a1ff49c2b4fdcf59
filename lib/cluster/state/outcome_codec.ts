/** Encoded outcomes, as the leader returns them to the node that forwarded the command. */
import { ConveyorError, type ErrorCode } from "../../base/mod.ts";
import { WATERMARK_REPORT } from "./checkpoints/codec.ts";
import type { Command, Outcome, ResultOf } from "./command.ts";
import * as c from "./encoding/codec.ts";
import {
  DecodeError,
  encodeToSharedBuffer,
  FieldReader,
  type Packed,
} from "./encoding/record_codec.ts";
import { MEMBERSHIP } from "./groups/codec.ts";

const FORMAT_VERSION = 1;

type Result = ResultOf<Command>;
type Kind = { readonly number: number; readonly field: string; readonly codec: c.Codec<Result> };

/** The results that have `field`. */
function kind<F extends string>(
  number: number,
  field: F,
  codec: c.Codec<Extract<Result, Record<NoInfer<F>, unknown>>>,
): Kind {
  return { number, field, codec: codec as unknown as c.Codec<Result> };
}

/** Between nodes of different versions: never change a number. 7 is unused. */
const REFUSAL = 0;
const KINDS: readonly Kind[] = [
  kind(1, "leaseId", c.inline({ registrationId: c.string, leaseId: c.string, leaseTtl: c.number })),
  kind(2, "changed", c.inline({ changed: c.boolean })),
  kind(3, "partitions", MEMBERSHIP),
  kind(4, "pipelineVersion", c.inline({ pipelineVersion: c.integer })),
  kind(
    5,
    "sidecarRegistrationId",
    c.inline({ sidecarRegistrationId: c.string, leaseTtl: c.number }),
  ),
  kind(6, "accepted", WATERMARK_REPORT),
  kind(8, "checkpointId", c.inline({ checkpointId: c.string, createdAt: c.number })),
  kind(9, "applied", c.inline({ applied: c.list(c.boolean) })),
  kind(10, "deletedPartitions", c.inline({ deletedPartitions: c.integer })),
];

const ERROR_CODES: Readonly<Record<ErrorCode, true>> = {
  invalid_argument: true,
  unauthenticated: true,
  permission_denied: true,
  not_found: true,
  already_exists: true,
  aborted: true,
  failed_precondition: true,
  resource_exhausted: true,
  out_of_range: true,
  unavailable: true,
  outcome_unknown: true,
  deadline_exceeded: true,
  cancelled: true,
  data_loss: true,
  unimplemented: true,
  internal: true,
};

/** The record [format version, kind, ...fields]. */
export function encodeOutcome(outcome: Outcome): Uint8Array {
  return encodeToSharedBuffer([FORMAT_VERSION, ...packOutcome(outcome)]).slice();
}

/**
 * Throws ConveyorError `outcome_unknown` for bytes that this version cannot read: the leader may
 * have applied the command.
 */
export function decodeOutcome(bytes: Uint8Array): Outcome {
  try {
    return readOutcome(FieldReader.decode(bytes));
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new ConveyorError("outcome_unknown", `cannot read the leader's reply: ${error.message}`);
  }
}

function packOutcome(outcome: Outcome): readonly Packed[] {
  if (!outcome.ok) return c.packed(c.string, outcome.message, REFUSAL, outcome.code);
  const { number, codec } = KINDS.find(({ field }) => field in outcome.result) as Kind;
  return c.packed(codec, outcome.result, number);
}

function readOutcome(fields: FieldReader): Outcome {
  const version = fields.integer();
  if (version !== FORMAT_VERSION) {
    throw new DecodeError(`format version ${version} is not supported`);
  }
  const number = fields.integer();
  if (number === REFUSAL) {
    return { ok: false, code: errorCode(fields.string()), message: fields.string() };
  }
  const known = KINDS.find((it) => it.number === number);
  if (known === undefined) throw new DecodeError(`outcome kind ${number} is unknown`);
  return { ok: true, result: known.codec.read(fields) };
}

/** A newer leader may send a code that this version does not know. */
function errorCode(name: string): ErrorCode {
  return isErrorCode(name) ? name : "internal";
}

function isErrorCode(name: string): name is ErrorCode {
  return Object.hasOwn(ERROR_CODES, name);
}
