/** Records that one node forwards to another, and the response. */
import { Buffer } from "node:buffer";
import type { NodeId } from "../../../base/mod.ts";
import type { Backpressure } from "../../buffer/mod.ts";
import type { ControlPlane } from "../../../cluster/node/api.ts";
import type { HandedOver } from "../../intake/intake.ts";
import type { ResultRange } from "../../intake/push.ts";

/** Older versions ignore the fields of `HandedOver`. */
export type RemotePush = HandedOver & {
  /** Encoded `common.RecordBatch`. */
  readonly batch: Uint8Array;
  /** As `ResumedOffsets`. */
  readonly resumed: readonly (readonly [partition: number, offset: bigint])[];
  /** Records that an earlier owner hands over enter the same pipelines as there. */
  readonly pipelineIds?: readonly string[] | undefined;
  /** In decimal notation, the internal numbers of records that are handed over. */
  readonly numbers?: readonly string[] | undefined;
  /** The source whose credits an empty batch asks for. Version 0.2.0 ignores it. */
  readonly creditsFor?: string | undefined;
};

export type RemotePushResult = {
  /** Of the first records: the others have to wait. */
  readonly results: readonly ResultRange[];
  readonly resumed: readonly (readonly [partition: number, offset: bigint])[];
  readonly credits: number;
  readonly backpressure: Backpressure | undefined;
};

type Resumed = readonly (readonly [partition: number, offset: string])[];

const HEADER_BYTES = 4;

/** A header in JSON behind its length, then `body`. */
export function encodeWithHeader(header: unknown, body: Uint8Array): Buffer {
  const json = Buffer.from(JSON.stringify(header));
  const bytes = Buffer.allocUnsafe(HEADER_BYTES + json.length + body.length);
  bytes.writeUInt32BE(json.length);
  bytes.set(json, HEADER_BYTES);
  bytes.set(body, HEADER_BYTES + json.length);
  return bytes;
}

export function decodeWithHeader<T>(bytes: Uint8Array): { header: T; body: Uint8Array } {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const end = HEADER_BYTES + buffer.readUInt32BE();
  const header = JSON.parse(buffer.toString("utf8", HEADER_BYTES, end)) as T;
  return { header, body: bytes.subarray(end) };
}

function encodeResumed(resumed: RemotePush["resumed"]): Resumed {
  return resumed.map(([partition, offset]) => [partition, `${offset}`]);
}

function decodeResumed(resumed: Resumed): RemotePush["resumed"] {
  return resumed.map(([partition, offset]) => [partition, BigInt(offset)]);
}

type PushHeader = Omit<RemotePush, "batch" | "resumed"> & { readonly resumed: Resumed };

type PushResponse = Omit<RemotePushResult, "resumed"> & { readonly resumed: Resumed };

/** Sends pushes to other nodes. Fails with ConveyorError. */
export function callPush(
  plane: Pick<ControlPlane, "callMember">,
): (owner: NodeId, push: RemotePush) => Promise<RemotePushResult> {
  return async (owner, { batch, resumed, ...rest }) => {
    const header: PushHeader = { resumed: encodeResumed(resumed), ...rest };
    const bytes = await plane.callMember(owner, encodeWithHeader(header, batch));
    const response = JSON.parse(Buffer.from(bytes).toString()) as PushResponse;
    return { ...response, resumed: decodeResumed(response.resumed) };
  };
}

/** Whether a request of another node is a push; the others are JSON. */
export function isPush(request: Uint8Array): boolean {
  return request[0] === 0;
}

export async function handlePush(
  request: Uint8Array,
  accept: (push: RemotePush) => Promise<RemotePushResult>,
): Promise<Uint8Array> {
  const { header, body: batch } = decodeWithHeader<PushHeader>(request);
  const result = await accept({ ...header, batch, resumed: decodeResumed(header.resumed) });
  const response: PushResponse = { ...result, resumed: encodeResumed(result.resumed) };
  return Buffer.from(JSON.stringify(response));
}
