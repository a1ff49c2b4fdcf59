import { Buffer } from "node:buffer";
import { ConveyorError, FatalError } from "../../lib/base/mod.ts";
import {
  decodeForwarded,
  encodeForwarded,
} from "../../lib/cluster/node/forwarding/request_codec.ts";
import { decodeProposal } from "../../lib/cluster/state/command_codec.ts";
import { SnapshotDecoder } from "../../lib/cluster/state/snapshot/decoder.ts";
import { decodeMessage } from "../../lib/connectors/postgres/replication/pgoutput.ts";
import { ReceivedLines } from "../../lib/databases/changes/received_lines.ts";
import { StepUnavailableError } from "../../lib/steps/step.ts";
import { loadFrameCodec } from "../../lib/cluster/transport/frames/frame_codec.ts";
import { FrameReader, HEADER_BYTES } from "../../lib/cluster/transport/frames/frame_reader.ts";
import { FormatError } from "../../lib/cluster/transport/frames/wire_values.ts";
import formats from "../releases/0.3.0/formats-3.json" with { type: "json" };
import { fuzz } from "./fuzz.ts";

const fromBase64 = (texts: readonly string[]) =>
  texts.map((text) => Buffer.from(text, "base64")).filter(({ length }) => length < 20_000);

fuzz("commands", {
  samples: fromBase64(Object.values(formats.commands).flat()),
  errors: [ConveyorError],
  parse: (input) => decodeProposal(new Uint8Array(input)),
});

fuzz("snapshots", {
  samples: fromBase64(formats.snapshots),
  errors: [ConveyorError, FatalError],
  parse(input) {
    const decoder = new SnapshotDecoder();
    decoder.push(new Uint8Array(input));
    return decoder.finish();
  },
});

const health = { status: "healthy", message: "", components: new Map() } as const;
const groups = new Map([["g", 3]]);

fuzz("requests to the leader", {
  samples: ([
    { type: "heartbeat", heartbeats: [{ serviceId: "a", registrationId: "b", health, groups }] },
    { type: "change_members", change: { type: "add", id: 2 as never, address: "a:1" } },
    { type: "transfer_leadership", from: 1 as never, target: undefined },
  ] as const).map(encodeForwarded),
  errors: [ConveyorError],
  parse: decodeForwarded,
});

const codec = loadFrameCodec();
const entries = [{ index: 4, term: 2, kind: "command", data: Uint8Array.of(1, 2) }] as const;
const FRAMES = ([
  {
    type: "message",
    message: { type: "append", term: 2, prev: { index: 3, term: 1 }, entries, commit: 3, round: 1 },
  },
  { type: "request", id: 7, data: Uint8Array.of(1), more: false },
  { type: "failure", id: 7, error: new ConveyorError("aborted", "no", 5) },
] as const).map((frame) => codec.encode(frame).slice());

fuzz("bodies of frames", {
  samples: FRAMES.map((frame) => frame.subarray(HEADER_BYTES)),
  errors: [FormatError],
  parse: (input) => codec.decode(input),
});

fuzz("streams of frames", {
  samples: [Buffer.concat(FRAMES)],
  parse(input) {
    const reader = new FrameReader(1 << 20, () => true);
    return reader.push(input.subarray(0, 11)) ?? reader.push(input.subarray(11));
  },
});

/** Of `pgoutput`, behind the envelope of a change. */
const change = (text: string) => Buffer.from(`w${"\0".repeat(24)}${text}`, "latin1");
const [OID, LSN] = ["\0\0\x40\x01", "\0\0\0\0\x01\0\0\0"];
const TUPLE = "\0\x03t\0\0\0\x0242nu";

fuzz("replication messages", {
  samples: [
    `B${LSN}${LSN}${OID}`,
    `C\0${LSN}${LSN}${LSN}`,
    `R${OID}public\0t\0d\0\x01\x01id\0${OID}\xff\xff\xff\xff`,
    `I${OID}N${TUPLE}`,
    `U${OID}K${TUPLE}N${TUPLE}`,
    `T\0\0\0\x01\0${OID}`,
    `M\x01${LSN}prefix\0\0\0\0\x02{}`,
  ].map(change),
  errors: [StepUnavailableError],
  parse: decodeMessage,
});

fuzz("rows of copy", {
  samples: ["1\t\\N\ta\\tb\\\\\té\n"],
  parse: (line) => [...new ReceivedLines(line, [line.length])],
});
