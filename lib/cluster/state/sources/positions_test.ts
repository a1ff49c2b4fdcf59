import assert from "node:assert/strict";
import { nodeId } from "../../../base/mod.ts";
import { decodeCommand, encodeCommand } from "../command_codec.ts";
import { restore } from "../fixtures_test.ts";
import { ReplicatedState } from "../state.ts";
import type { CommitPartitionOffsets } from "./commands.ts";

const OWNER = { nodeId: nodeId(1) };
const ID = { sourceId: "orders/source", partition: 0 };
const POSITION = { sequence: 8n, bytes: Uint8Array.of(1, 2, 3) };

/** A state in which node 1 owns the partition since revision 1. */
function ownedState(): ReplicatedState {
  const state = new ReplicatedState();
  const partitions = [{ ...ID, epoch: 0 }];
  state.apply({ at: 1, command: { type: "claim_partitions", ...OWNER, partitions } }, 1);
  return state;
}

const commit = (offset: bigint, position?: typeof POSITION, epoch = 1): CommitPartitionOffsets => {
  const offsets = [{ ...ID, epoch, offset, ...(position && { position }) }];
  return { type: "commit_partition_offsets", ...OWNER, offsets };
};

const committed = (state: ReplicatedState) => state.offsets.get(ID.sourceId)?.get(ID.partition);

Deno.test("a position is stored with the offset, and survives commits without one", () => {
  const state = ownedState();
  state.apply({ at: 2, command: commit(9n, POSITION) }, 2);
  state.apply({ at: 3, command: commit(12n) }, 3);
  assert.equal(committed(state)?.offset, 12n);
  assert.deepEqual(committed(state)?.position, POSITION);
  assert.deepEqual(committed(restore(state)), committed(state));
});

Deno.test("a position of an earlier epoch is refused, and a reset removes the position", () => {
  const state = ownedState();
  state.apply({ at: 2, command: commit(9n, POSITION, 7) }, 2);
  assert.equal(committed(state)?.position, undefined);
  state.apply({ at: 3, command: commit(9n, POSITION) }, 3);
  const reset = { type: "reset_partition_offset", ...OWNER, ...ID, epoch: 1, offset: 0n } as const;
  state.apply({ at: 4, command: reset }, 4);
  assert.equal(committed(state)?.offset, 0n);
  assert.equal(committed(state)?.position, undefined);
});

Deno.test("the encoded command contains the positions", () => {
  const command = commit(9n, POSITION);
  assert.deepEqual(decodeCommand(encodeCommand({ at: 5, command })).command, command);
});
