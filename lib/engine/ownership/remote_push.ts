/** Records that one node forwards to another, and the response. */
import { NO_BYTES, type NodeId, type Revision } from "../../base/mod.ts";
import type { Backpressure } from "../buffer/mod.ts";
import type { HandedOver } from "../intake/push_writer.ts";
import type { ResultRange } from "../intake/push.ts";
import * as c from "../wire/peer_codecs.ts";

export type RemotePush = HandedOver & {
  /** Encoded `common.RecordBatch`. */
  readonly batch: Uint8Array;
  /** As `ResumedOffsets`. */
  readonly resumed: readonly (readonly [partition: number, offset: bigint])[];
  /** Records that an earlier owner hands over enter the same pipelines as there. */
  readonly pipelineIds?: readonly string[] | undefined;
  /** In decimal notation, the internal numbers of records that are handed over. */
  readonly numbers?: readonly string[] | undefined;
  /** The source whose credits an empty batch asks for. */
  readonly creditsFor?: string | undefined;
  /** The owner routes the records by this revision or a later one. */
  readonly minRevision?: Revision | undefined;
  /** See `PushClient`. */
  readonly isDraining?: boolean | undefined;
};

export type RemotePushResult = {
  /** Of the first records: the others have to wait. */
  readonly results: readonly ResultRange[];
  readonly resumed: readonly (readonly [partition: number, offset: bigint])[];
  readonly credits: number;
  readonly backpressure: Backpressure | undefined;
};

type Resumed = readonly (readonly [partition: number, offset: string])[];

function encodeResumed(resumed: RemotePush["resumed"]): Resumed {
  return resumed.map(([partition, offset]) => [partition, `${offset}`]);
}

function decodeResumed(resumed: Resumed): RemotePush["resumed"] {
  return resumed.map(([partition, offset]) => [partition, BigInt(offset)]);
}

export const PUSH: c.RequestCodec<RemotePush> = c.packed(
  c.encodeAsPush,
  ({ batch, resumed, ...rest }: RemotePush) => ({
    fields: { resumed: encodeResumed(resumed), ...rest },
    parts: [batch],
  }),
  ({ fields, parts: [batch = NO_BYTES] }) => ({
    ...fields,
    batch,
    resumed: decodeResumed(fields.resumed),
  }),
);

export const PUSH_RESULT: c.Codec<RemotePushResult> = c.converted(
  c.json<Omit<RemotePushResult, "resumed"> & { readonly resumed: Resumed }>(),
  (result) => ({ ...result, resumed: encodeResumed(result.resumed) }),
  (sent) => ({ ...sent, resumed: decodeResumed(sent.resumed) }),
);

/** Pushes records to their owner, which can be this node. */
export type PushTo = (owner: NodeId, push: RemotePush) => Promise<RemotePushResult>;
