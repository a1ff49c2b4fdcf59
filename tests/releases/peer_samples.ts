// One request and one response of every kind that nodes exchange. `peer_bytes.json` has their bytes.

import { nodeId } from "../../lib/base/mod.ts";
import type { RequestOf, RequestType, ResponseOf } from "../../lib/engine/peer_requests.ts";

type Samples = { readonly [T in RequestType]: readonly [RequestOf<T>, ResponseOf<T>] };

const origin = nodeId(2);
const bytes = Uint8Array.of(0, 1, 255);
const pipelineId = "p";
const stage = { pipelineId, stageId: "s" };
const key = { ...stage, position: 7 };
const letters = [
  { ...key, info: Uint8Array.of(4), payload: bytes },
  { ...key, position: 8, info: Uint8Array.of(5, 6), payload: Uint8Array.of() },
];
const counts = [{ ...stage, count: 2 }];
const id = { sourceId: "café", partition: 1 };
const partition = { ...id, epoch: 3 };
const spans = [["4", "6", 3]] as const;
const range = { after: key, end: null, limit: 10 };
const records = [{ checksum: 5, id: "AQ==", record: "Ag==" }];
const ledger = { accepted: 10, delivered: 4, filtered: 3, dead: 2, waiting: 1 };
const largest = 2n ** 64n - 1n;

export const PEER_SAMPLES: Samples = {
  records: [[
    { head: { ...partition, first: 4n, last: 6n, count: 3 }, content: bytes },
    { head: { ...partition, first: 7n, last: largest, count: 2 }, content: Uint8Array.of(9) },
  ], [1]],
  keys: [{ sourceId: "a", keys: ["k", "\x00\xff"] }, undefined],
  "letters/store": [{ origin, letters }, undefined],
  "letters/remove": [{ origin, keys: [key] }, undefined],
  "letters/stages": [{ origin }, counts],
  "letters/compare": [
    { origin, page: { ...stage, after: 1, upTo: 9, checksums: [[7, 5]], keepsOthers: true } },
    [7],
  ],
  "letters/digests": [
    { origin, stage, after: 1 },
    { letters: [{ digest: "d", epoch: 3, isFinal: true }], next: null },
  ],
  "letters/complete": [{ origin, removalCount: 1 }, undefined],
  "letters/list": [{ origin, stage, after: 1 }, { origin, letters }],
  inventory: [{ origin, partitions: [partition] }, { token: "t", spans: [spans] }],
  drop: [{ origin, token: "t", partitions: [{ ...partition, spans }] }, undefined],
  offer: [{ allOf: origin, ...partition, spans }, ["copied"]],
  fetch: [{ ...id, number: "5" }, bytes],
  room: [{ sourceIds: ["a"], owners: [2], totalBytes: 9 }, { bytes: 4, hasRoom: true }],
  presence: [{}, null],
  push: [
    {
      batch: bytes,
      resumed: [[1, largest]],
      pipelineIds: [pipelineId],
      numbers: ["4"],
      keptBy: { nodeId: origin, since: 5 },
    },
    {
      results: [{ result: { status: "accepted" }, count: 1 }],
      resumed: [[1, largest]],
      credits: 8,
      backpressure: { level: "high", pause: true, batchSize: 1, resumeAfter: 50, stage },
    },
  ],
  progress: [{ pipelineId }, { ledger, replays: { waiting: 1, failed: 0 }, stages: {} }],
  summaries: [{}, [[pipelineId, { ledger, oldestWaiting: 5, dead: 2 }]]],
  usage: [
    {},
    { version: "0.4.0", memoryBytes: 1, diskFreeBytes: 2, diskTotalBytes: 3, nodeId: origin },
  ],
  copied_letters: [{ origin }, { counts, isComplete: true, removalCount: 1 }],
  copied_positions: [{ origin, stage }, [7, 8]],
  copied_sources: [{ owner: origin }, ["a"]],
  copy_problem: [{}, "the disk is full"],
  reasons: [{ pipelineId }, { reasons: [{ ...stage, reason: "no", count: 2 }], isComplete: true }],
  in_flight: [{ serviceId: "sink" }, 3],
  list: [
    { filter: stage, after: null, limit: 1, records, origin },
    { records: [bytes], keys: [key], next: key },
  ],
  replay: [{ filter: stage, records, range }, { count: 1, next: { after: key, end: 9 } }],
  discard: [{ filter: stage, records: null, range }, { count: 2 }],
  search: [
    { query: { action: "list", filter: stage, where: "true" }, range },
    {
      records: ["AQ=="],
      matched: 1,
      counts: { searched: 2, failed: 0, firstError: "", unsearched: 0 },
    },
  ],
  history: [{ pipelineId, from: 5 }, { isRecorded: true, points: [], events: [] }],
  adopt_history: [{ pipelineId, history: { isRecorded: true, points: [], events: [] } }, undefined],
  dedupe_keys: [{ name: "a", at: 0, isFull: false, bytes: Uint8Array.of(1) }, 1],
  waiting: [
    { pipelineId, limit: 1 },
    [{ record: "AQ==", nodeId: origin, since: 5, isTruncated: false, stageId: "s" }],
  ],
  search_waiting: [
    { pipelineId, limit: 1, where: "true" },
    { records: [], counts: { searched: 2, failed: 1, firstError: "e", unsearched: 3 } },
  ],
  tap: [{ id: "1-1", filter: { ...stage, recordsPerSecond: 5 } }, [bytes, bytes]],
  release: [{ sourceId: "a", partitions: [1] }, undefined],
  retire: [{ successors: [origin] }, { deadLetters: 2, replays: 1 }],
  "balance/report": [{
    nodeId: origin,
    takesWork: true,
    ended: [["a", [0, 2]]],
    moving: [{ ...partition, target: origin }],
    staying: [id],
  }, 4],
  "balance/assign": [{ partitions: [partition], minRevision: 9 }, undefined],
  "balance/move": [
    { moves: [{ ...partition, target: origin }], absentVoters: [origin] },
    undefined,
  ],
  "balance/offer": [{ sourceIds: ["a", "b"] }, ["b"]],
  unadopted: [{}, [nodeId(2)]],
  reset_offset: [{ ...id, offset: `${largest}` }, 12],
};
