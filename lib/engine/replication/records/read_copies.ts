import { COPY_LIMITS } from "../../../base/mod.ts";
import type { RecordBuffer, RecordLog, RecordRun, RunPart } from "../../buffer/mod.ts";
import type { LogId, Portion, Span } from "../core/mod.ts";
import { encodeBatch, internalNumbersOf } from "../../ownership/hand_over_sender.ts";
import { findLog, idOf } from "../../ownership/partition_queue.ts";
import { positionsOf, type RecordWriter } from "../../store/record_writer.ts";
import { encodeWithIndex } from "./copy_index.ts";
import type { RecordCopy } from "../nodes/messages.ts";

/** Records that a holder stores as one copy. */
type Piece = { readonly portion: Portion; readonly parts: RunPart[] };

export type ReadCopies = {
  readonly copies: readonly RecordCopy[];
  /** Of each copy. */
  readonly logs: readonly LogId[];
  /** The spans of which the copies have all records. */
  readonly done: readonly Portion[];
};

/** Of its number and the head of its copy, in a request. */
const RECORD_OVERHEAD = 64;

/** Reads the first records of the portions, as many as fit into one request. */
export async function readCopies(
  writer: Pick<RecordWriter, "read">,
  buffer: RecordBuffer,
  portions: readonly Portion[],
): Promise<ReadCopies> {
  const request = { pieces: [] as Piece[], bytes: 0 };
  const done = portions.map((portion) => {
    const { numbered } = findLog(buffer, portion.log) ?? {};
    return {
      ...portion,
      spans: portion.spans.flatMap((span) =>
        numbered ? addSpan(request, portion, numbered, span) : span
      ),
    };
  });
  const { pieces } = request;
  const records = await writer.read(positionsOf(pieces.flatMap(({ parts }) => parts)));
  let at = 0;
  const copies = pieces.map((it) => toCopy(it, records.slice(at, at += countOf(it))));
  return { copies, logs: pieces.map(({ portion }) => portion.log), done };
}

/** Returns the part of the span that fits. */
function addSpan(
  request: { readonly pieces: Piece[]; bytes: number },
  portion: Portion,
  records: RecordLog,
  span: Span,
): Span[] {
  let piece: Piece | undefined;
  let [count, bytes] = [0, 0];
  const isFull = () => count >= COPY_LIMITS.copyRecords || bytes >= COPY_LIMITS.copyBytes;
  for (const part of records.partsIn(span.first, span.last)) {
    const { run } = part;
    // Its span is reported once it is on disk.
    if (!run.isStored) continue;
    for (let { from } = part; from < part.to;) {
      const neededBytes = from === 0 && request.bytes > 0 ? indivisibleBytesOf(run) : 0;
      if (request.bytes + neededBytes >= COPY_LIMITS.requestBytes) {
        const last = run.numberAt(from) - 1n;
        return last < span.first ? [] : [{ first: span.first, last }];
      }
      if (piece === undefined || !hasAudience(piece, run) || isFull()) {
        request.pieces.push(piece = { portion, parts: [] });
        [count, bytes] = [0, 0];
      }
      let to = from;
      for (; to < part.to && !isFull(); to++, count++) {
        bytes += run.sizes[to] ?? 0;
        request.bytes += (run.sizes[to] ?? 0) + RECORD_OVERHEAD;
      }
      piece.parts.push({ run, from, to });
      from = to;
    }
  }
  return [span];
}

/** Only its last record has a position. An owner with the first ones alone would also read them again. */
function indivisibleBytesOf({ provisional, sizes }: RecordRun): number {
  return provisional ? sizes.reduce((sum, size) => sum + size + RECORD_OVERHEAD, 0) : 0;
}

/** The records of a copy enter the same pipelines. */
function hasAudience({ parts }: Piece, { audience }: RecordRun): boolean {
  return parts[0]?.run.audience === audience;
}

function countOf({ parts }: Piece): number {
  return parts.reduce((sum, { from, to }) => sum + to - from, 0);
}

function toCopy(
  { portion, parts }: Piece,
  records: readonly (Uint8Array | undefined)[],
): RecordCopy {
  const [{ sourceId, partition }, { epoch }] = [idOf(portion.log), portion];
  const [start, end] = [parts[0] as RunPart, parts.at(-1) as RunPart];
  const [first, last] = [start.run.numberAt(start.from), end.run.numberAt(end.to - 1)];
  const { pipelineIds } = start.run.audience;
  // A record that is damaged here must not replace its copy.
  const count = records.filter((record) => record !== undefined).length;
  const content = { batch: encodeBatch(records), pipelineIds, numbers: internalNumbersOf(parts) };
  return {
    head: { sourceId, partition, epoch, first, last, count },
    content: encodeWithIndex(content, records.length),
  };
}
