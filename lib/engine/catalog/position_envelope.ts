/** The stored form of every position: what the source was reading, then the state that it has encoded. */
import { Buffer } from "node:buffer";
import { concatBytes, NO_BYTES } from "../../base/mod.ts";
import { type ConfiguredStep, PermanentError, type SourceKind } from "../../steps/mod.ts";

export type PositionEnvelope = {
  /** The name of the step. This and `input` are undefined in a position of 0.4.0 or earlier. */
  readonly source?: string;
  /** For messages. Only the source can tell whether its input is still the same. */
  readonly input?: string;
  /** See `MaskedColumns`. */
  readonly masked?: string;
  readonly state: Uint8Array;
};

const MASKED_SINCE = 9;
/** No earlier position starts with the first byte, which UTF-8 lacks. The second is the version. */
const PREFIX = Uint8Array.of(0xff, 1);
const NEWLINE = 0x0a;
/** They have no secrets. */
const INPUT_OPTIONS = ["path", "topic", "topics", "bucket", "prefix", "table", "tables"];
const INPUT_CHARS = 100;

export function sealPosition(
  { builtin, config }: ConfiguredStep,
  state: Uint8Array,
  featureVersion: number,
  masked: string = "",
): Uint8Array {
  const input = INPUT_OPTIONS.flatMap((name) => config.get(name) ?? []).join(" ").slice(
    0,
    INPUT_CHARS,
  );
  const head = [builtin, input, ...masked !== "" && featureVersion >= MASKED_SINCE ? [masked] : []];
  return concatBytes([PREFIX, Buffer.from(`${JSON.stringify(head)}\n`), state]);
}

export function openPosition(bytes: Uint8Array): PositionEnvelope {
  if (bytes[0] !== PREFIX[0] || bytes[1] !== PREFIX[1]) return { state: bytes };
  const end = bytes.indexOf(NEWLINE);
  const [source, input, masked] = JSON.parse(
    Buffer.from(bytes.subarray(PREFIX.length, end)).toString(),
  );
  return { source, input, ...masked && { masked }, state: bytes.subarray(end + 1) };
}

/** The state with which a source resumes. Throws PermanentError if it could skip records from there. */
export function stateFor(
  kind: Pick<SourceKind, "name" | "edits">,
  isStable: boolean,
  bytes: Uint8Array,
  remedy: string,
): Uint8Array {
  const { source = kind.name, input, state } = openPosition(bytes);
  if (source === kind.name) return state;
  // An empty state is only a number, which a stable source would take for a place in its own input.
  if (kind.edits?.ignoresOtherPositions || (state.length === 0 && !isStable)) return NO_BYTES;
  throw new PermanentError(
    `the offset belongs to the source ${source}${
      input ? ` with ${input}` : ""
    }; change the source back, ` +
      `or start from the beginning with ${remedy}`,
  );
}
