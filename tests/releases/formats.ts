// Samples of every stored format. Once a feature version is released, its samples never change.
//
//   deno run -A tests/releases/formats.ts     records them for the current FEATURE_VERSION

import { Buffer } from "node:buffer";
import { existsSync } from "node:fs";
import { join } from "@std/path";
import * as fc from "fast-check";
import { nodeId } from "../../lib/base/mod.ts";
import { encodeBackup } from "../../lib/cluster/backup/mod.ts";
import { encodeDeadLetterInfo } from "../../lib/engine/store/dead_letter_info.ts";
import { Audiences } from "../../lib/engine/store/audiences.ts";
import { IdempotencyKeyLog, toBinaryString } from "../../lib/engine/store/idempotency_key_log.ts";
import { encodeCopyHead, encodeItemHead } from "../../lib/engine/store/item_head.ts";
import {
  encodeLedger,
  encodePosition,
  encodeSpans,
  encodeWatermarks,
  NOTE_KEYS,
} from "../../lib/engine/store/notes.ts";
import { encodeContent } from "../../lib/engine/replication/nodes/messages.ts";
import { RecordBuffer, RecordRun } from "../../lib/engine/buffer/mod.ts";
import { encodeRecordId, toPart } from "../../lib/engine/mod.ts";
import { encodeReceipts } from "../../lib/engine/store/receipt_notes.ts";
import {
  command,
  commandHistory,
  noticeHistory,
  sidecarHistory,
  sourceHistory,
} from "../../lib/cluster/state/arbitraries_test.ts";
import {
  type Command,
  encodeCommand,
  encodeSnapshot,
  FEATURE_VERSION,
  ReplicatedState,
} from "../../lib/cluster/state/mod.ts";
import { JOB_HISTORY, JOB_SAMPLES } from "../../lib/cluster/state/jobs/fixtures_test.ts";
import type { DataDir, NoteChange } from "../../lib/cluster/storage/mod.ts";
import { withTempDir } from "../support/nodes.ts";
import { pipelineOf } from "../support/pipelines.ts";
import {
  commandEntry,
  MEMBERSHIP,
  membershipEntry,
  openDir,
} from "../support/storage/data_dirs.ts";
import { DIR, RELEASES } from "./release.ts";

/** Bytes are in base64. */
export type Samples = {
  /** By type. */
  readonly commands: Readonly<Record<string, readonly string[]>>;
  readonly snapshots: readonly string[];
  /** What `writeStores` leaves, by file and key. */
  readonly stores: Readonly<Record<string, string>>;
};

export const SAMPLES_FILE = join(DIR, `formats-${FEATURE_VERSION}.json`);

export const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");

export function snapshotOf(state: ReplicatedState): string {
  return base64(Buffer.concat([...encodeSnapshot(state.freeze(), 65_536)]));
}

/** Writes one value of every kind to a new data directory, and returns its content. */
export function writeStores(): Promise<Samples["stores"]> {
  return withTempDir(async (path) => {
    const dir = await openDir(path);
    try {
      await writeLog(dir);
      await writeRecords(dir);
    } finally {
      dir.close();
    }
    const content: Record<string, string> = { backup: backupSample() };
    for (const file of ["identity.json", "log.mark", "records.mark"]) {
      // Marks are mostly padding.
      content[file] = base64(await Deno.readFile(join(path, file))).replaceAll(
        /A{16,}/g,
        ({ length }) => `(${length} A)`,
      );
    }
    for (const file of ["raft.kv", "snapshots.kv", "records.kv"]) {
      using kv = await Deno.openKv(join(path, file));
      for await (const { key, value } of kv.list<Uint8Array>({ prefix: [] })) {
        content[`${file} ${key.join(" ")}`] = base64(value);
      }
    }
    return content;
  });
}

async function writeLog({ log, snapshots }: DataDir): Promise<void> {
  await log.recover(() => {});
  const entries = [membershipEntry(), commandEntry(2, 1), { ...membershipEntry(), index: 3 }];
  await log.append({
    hardState: { term: 1, votedFor: MEMBERSHIP.members[1]?.id },
    entries,
    commitIndex: 2,
  });
  const position = { index: 1, term: 1 };
  const writer = await snapshots.create({ position, membership: MEMBERSHIP });
  await writer.write(Uint8Array.of(1, 2, 3));
  await writer.publish();
  await log.compact(position);
}

async function writeRecords({ records }: DataDir): Promise<void> {
  await records.recover({ note: () => {}, item: () => {} });
  const audiences = new Audiences();
  const { id } = audiences.get(["orders", "audit"], "mask", true);
  const payload = Uint8Array.of(4, 5, 6);
  const watermark = { position: 7n, after: 8n, timestamp: { seconds: 9n, nanos: 10 } };
  const info = {
    error: "no",
    attempts: 2,
    failedAt: 3,
    sourceId: "shop",
    partition: 4,
    sequence: "5",
  };
  const [position = 0] = await records.write({
    items: [{ head: encodeItemHead(encodeRecordId("shop", 1, 2n), id), state: 1, payload }, {
      head: encodeCopyHead({
        sourceId: "shop",
        partition: 1,
        epoch: 2,
        first: 3n,
        last: 4n,
        count: 2,
      }),
      state: 1,
      payload: encodeContent({ batch: payload, pipelineIds: ["orders"], numbers: ["3", "4"] }),
    }],
    deadLetters: [{
      pipelineId: "orders",
      stageId: "mask",
      position: 1,
      payload,
      info: encodeDeadLetterInfo(info),
    }],
    notes: [
      ...audiences.unstoredDefinitions().notes,
      ...new IdempotencyKeyLog().notesFor(new Map([["shop", [toBinaryString(payload)]]])).notes,
      {
        key: NOTE_KEYS.ledger("orders"),
        value: encodeLedger({
          accepted: 1,
          delivered: 2,
          filtered: 3,
          dead: 4,
          createdRevision: 0,
        }),
      },
      ...receiptNotes(),
      {
        key: NOTE_KEYS.adoptedLetters(2),
        value: encodeSpans([{ first: 3, last: 4, failedAt: 5 }]),
      },
      { key: NOTE_KEYS.watermarks("shop", 1), value: encodeWatermarks([watermark]) },
      {
        key: NOTE_KEYS.position("orders/source", 0),
        value: encodePosition({ epoch: 2, sequence: 3n, bytes: payload }),
      },
    ],
  });
  await records.write({ stateChanges: [{ position, state: 3 }] });
}

function receiptNotes(): NoteChange[] {
  const buffer = new RecordBuffer({ maxTotalRecords: 9, maxPerStage: 9, backpressureThreshold: 1 });
  const audience = new Audiences().get(["orders"]);
  const run = new RecordRun(audience, { first: 1n }, Uint32Array.of(1, 1, 1));
  run.markStored([4, 5, 7], 0);
  buffer.restore(buffer.source("shop").partition(1), run);
  const whole = { indexes: [0, 1, 2], covers: { count: 2, isSplit: true }, isEarly: true } as const;
  const part = {
    indexes: [1],
    covers: { ...toPart(Uint8Array.of(1), "c2hhMjU2IG9mIGl0"), version: "v" },
    refusal: { error: "no", attempts: 2 },
  };
  const open = {
    indexes: [2],
    covers: { count: 1, isSplit: false },
    request: { key: "k", size: 1 },
  };
  for (const receipt of [whole, part, open]) {
    buffer.receipts.add(run, {
      pipelineId: "orders",
      receipt: { stage: "s", input: "i", ...receipt },
    });
  }
  return encodeReceipts(buffer);
}

function backupSample(): string {
  const info = {
    ...{
      version: "0.2.0",
      featureVersion: 1,
      clusterId: MEMBERSHIP.clusterId,
      revision: 0,
      term: 2,
    },
    ...{ createdAt: 3, services: 0, pipelines: 0, waitingRecords: 4, absentNodes: [] },
  };
  return base64(Buffer.concat([...encodeBackup(info, new ReplicatedState().freeze())]));
}

/** The types that the generators leave out. */
const OTHER_COMMANDS: readonly Command[] = [
  { type: "restore_state", uploadId: "upload", parts: 2 },
  {
    type: "create_token",
    name: "ci",
    role: "operator",
    only: ["orders*"],
    hash: "ab".repeat(32),
    expiresAfter: 5,
  },
  { type: "revoke_token", name: "ci" },
  { type: "raise_feature_version", version: 2 },
  { type: "age_state", elapsedMs: 5, groupOffsetsMs: 60_000, expiredTokensMs: 0 },
  { type: "delete_group_offsets", groupId: "g", sourceId: "s" },
  retire("forget", 0),
  { type: "enroll_worker", incarnation: "a", members: [nodeId(1)] },
  { type: "confirm_worker", nodeId: nodeId(1_000_001), uncopiedSince: 7 },
];

function retire(change: "gone" | "forget", partition: number): Command {
  const partitions = [{ sourceId: "s", partition, epoch: 0, offset: 7n }];
  return { type: "retire_partitions", nodeId: nodeId(1), change, partitions };
}

const COMMIT = { sourceId: "s", offset: 7n, timestamp: undefined, reset: false };

/** Leads to every record of retention. */
const RETENTION_HISTORY: readonly Command[] = [
  { type: "raise_feature_version", version: FEATURE_VERSION },
  { type: "commit_offset", ...COMMIT, partition: 0 },
  { type: "commit_offset", ...COMMIT, partition: 1 },
  retire("gone", 0),
  retire("gone", 1),
  retire("forget", 0),
  { type: "create_token", name: "ci", role: "operator", only: [], hash: "ab", expiresAfter: 1 },
  {
    type: "commit_group_offset",
    ...COMMIT,
    partition: 0,
    groupId: "g",
    serviceId: "",
    generation: 0n,
  },
  { type: "age_state", elapsedMs: 5, groupOffsetsMs: 60_000, expiredTokensMs: 60_000 },
];

/** Leads to every record of workers. */
const WORKER_HISTORY: readonly Command[] = [
  { type: "raise_feature_version", version: 7 },
  { type: "enroll_worker", incarnation: "a", members: [nodeId(1)] },
  {
    type: "claim_partitions",
    nodeId: nodeId(1_000_001),
    partitions: [{ sourceId: "s", partition: 0, epoch: 0 }],
    copies: { isWanted: true, members: [nodeId(1)] },
  },
];

const PARTITION_PAUSE: Command = {
  type: "pause_pipeline",
  pipelineId: "p",
  stageId: "out",
  reason: "r",
  only: { sourceId: "s", partition: 4_000_000_000, name: "a.log" },
};

const PAUSE_HISTORY: readonly Command[] = [
  { type: "raise_feature_version", version: FEATURE_VERSION },
  { type: "create_pipeline", spec: pipelineOf("p", [["src", "out"]]) },
  PARTITION_PAUSE,
];

/** Fields that the generators leave out. */
const NEWER_FIELDS: readonly Command[] = [
  { type: "forget_node", nodeId: nodeId(4), members: [], isUnstarted: false, keepsRecords: true },
  PARTITION_PAUSE,
];

/** Up to three small commands of each type. */
async function sampleCommands(): Promise<Samples["commands"]> {
  const commands: Record<string, string[]> = {};
  const generated = await fc.sample(command, { numRuns: 20_000, seed: 1 });
  for (const sample of [...generated, ...OTHER_COMMANDS, ...Object.values(JOB_SAMPLES)]) {
    const encoded = base64(encodeCommand({ at: 1_000, command: sample }));
    const known = commands[sample.type] ??= [];
    if (known.length < 3 && encoded.length < 1_500) known.push(encoded);
  }
  for (const sample of NEWER_FIELDS) {
    commands[sample.type]?.push(base64(encodeCommand({ at: 1_000, command: sample })));
  }
  return commands;
}

/** Small snapshots that together have every kind of record that the histories lead to. */
async function sampleSnapshots(): Promise<string[]> {
  const kinds = new Set<string>();
  const histories: (readonly Command[])[] = [];
  for (const history of [commandHistory, sidecarHistory, sourceHistory, noticeHistory]) {
    histories.push(...await fc.sample(history, { numRuns: 300, seed: 1 }));
  }
  histories.push([{ type: "raise_feature_version", version: FEATURE_VERSION }], RETENTION_HISTORY);
  histories.push(WORKER_HISTORY, PAUSE_HISTORY, JOB_HISTORY);
  return histories.flatMap((history) => {
    const state = new ReplicatedState();
    history.forEach((command, i) => state.apply({ at: 1_000 + i, command }, i + 1));
    const snapshot = snapshotOf(state);
    if (snapshot.length > 6_000) return [];
    const { size } = kinds;
    const bytes = Buffer.from(snapshot, "base64");
    // The number of fields, and the kind.
    for (let at = 1; at < bytes.length; at += 4 + bytes.readUInt32BE(at)) {
      kinds.add(bytes.toString("hex", at + 4, at + 6));
    }
    return kinds.size > size ? [snapshot] : [];
  });
}

if (import.meta.main) {
  if (
    RELEASES.some((release) => existsSync(join(DIR, release, `formats-${FEATURE_VERSION}.json`)))
  ) {
    throw new Error(
      `feature version ${FEATURE_VERSION} is released; increment FEATURE_VERSION first`,
    );
  }
  const samples: Samples = {
    commands: await sampleCommands(),
    snapshots: await sampleSnapshots(),
    stores: await writeStores(),
  };
  await Deno.writeTextFile(SAMPLES_FILE, `${JSON.stringify(samples, null, 2)}\n`);
}
