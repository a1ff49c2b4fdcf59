import assert from "node:assert/strict";
import { concatBytes, nodeId, splitBytes } from "../../base/mod.ts";
import { FEATURE_VERSION, fingerprint, ReplicatedState } from "../state/mod.ts";
import { type BackupInfo, decodeBackup, encodeBackup } from "./mod.ts";

const INFO: BackupInfo = {
  version: "1.2.3",
  featureVersion: FEATURE_VERSION,
  clusterId: "c0ffee",
  revision: 9,
  term: 2,
  createdAt: 1_700_000_000_000,
  services: 0,
  pipelines: 0,
  waitingRecords: 5,
  absentNodes: [nodeId(3)],
};

function stateWithOffsets(count: number): ReplicatedState {
  const state = new ReplicatedState();
  for (let index = 1; index <= count; index++) {
    const offset = BigInt(index);
    const rest = { partition: index, offset, timestamp: undefined, reset: false };
    state.apply({ at: 1, command: { type: "commit_offset", sourceId: "s", ...rest } }, index);
  }
  return state;
}

function backupOf(state: ReplicatedState, info = INFO): Uint8Array {
  return concatBytes([...encodeBackup(info, state.freeze())].map((chunk) => chunk.slice()));
}

function decode(bytes: Uint8Array, chunkBytes = 100) {
  return decodeBackup(ReadableStream.from(splitBytes(bytes, chunkBytes)), "x.backup");
}

Deno.test("a decoded backup has the same state and description", async () => {
  const state = stateWithOffsets(50);
  const bytes = backupOf(state);
  for (const chunkBytes of [1, 7, 33, bytes.length]) {
    const { info, state: decoded } = await decode(bytes, chunkBytes);
    assert.deepEqual(info, INFO);
    assert.equal(fingerprint(decoded), fingerprint(state));
  }
});

const DAMAGED = { code: "data_loss", message: /^x\.backup is truncated or altered/ };

Deno.test("a truncated backup is refused, wherever it ends", async () => {
  const bytes = backupOf(stateWithOffsets(3));
  for (let length = 0; length < bytes.length; length++) {
    await assert.rejects(decode(bytes.subarray(0, length)), DAMAGED, `${length} bytes`);
  }
  await assert.rejects(decode(concatBytes([bytes, Uint8Array.of(0)])), DAMAGED);
});

Deno.test("any altered byte is detected", async () => {
  const bytes = backupOf(stateWithOffsets(3));
  for (let at = 0; at < bytes.length; at++) {
    const altered = bytes.slice();
    altered[at]! ^= 1;
    await assert.rejects(decode(altered), /x\.backup/, `byte ${at}`);
  }
});

Deno.test("a backup of a newer version is refused with its version", async () => {
  const newer = backupOf(new ReplicatedState(), {
    ...INFO,
    version: "9.0.0",
    featureVersion: FEATURE_VERSION + 1,
  });
  await assert.rejects(decode(newer), {
    code: "failed_precondition",
    message: /was saved by version 9\.0\.0/,
  });
  const otherFormat = new TextEncoder().encode("conveyor-etl-router backup 2\n{}\n");
  await assert.rejects(decode(otherFormat), { code: "failed_precondition", message: /newer/ });
});

Deno.test("another file is not a backup", async () => {
  const text = new TextEncoder().encode("apiVersion: conveyor.etl/v1\nkind: Source\n");
  await assert.rejects(decode(text), {
    code: "invalid_argument",
    message: "x.backup is not a backup",
  });
});
