/** Invariants of the owners and offsets of source partitions, over random histories. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { type NodeId, nodeId } from "../../../base/mod.ts";
import { assertProperty, sourceHistory } from "../arbitraries_test.ts";
import type { Command } from "../command.ts";
import { Replica } from "../fixtures_test.ts";
import type { ReplicatedState } from "../state.ts";
import { findPartitions, type SourcePartition } from "./source_offset_table.ts";

const NODES = [1, 2, 3, 4].map(nodeId);

function partitionsOf({ offsets }: ReplicatedState): Map<string, SourcePartition> {
  const all = findPartitions(offsets, () => true);
  return new Map(all.map((one) => [JSON.stringify([one.sourceId, one.partition]), one]));
}

/** Whether the command may change the offset of the partition to a lower one. */
function isReset(command: Command): boolean {
  return command.type === "reset_partition_offset" || command.type === "delete_offsets" ||
    (command.type === "commit_offset" && command.reset);
}

Deno.test("epochs only grow, and offsets only go back by a reset", async () => {
  await assertProperty(
    fc.property(sourceHistory, (commands) => {
      const replica = new Replica();
      for (const command of commands) {
        const before = partitionsOf(replica.state);
        const { outcome } = replica.apply(command);
        const after = partitionsOf(replica.state);
        for (const [id, { ownership, offset }] of after) {
          const previous = before.get(id);
          const { epoch, owner } = ownership;
          const previousEpoch = previous?.ownership.epoch ?? 0;
          assert.ok(epoch === previousEpoch || epoch === replica.index, `${id}: epoch ${epoch}`);
          if (epoch === previousEpoch) assert.equal(owner, previous?.ownership.owner);
          assert.ok(offset >= (previous?.offset ?? 0n) || isReset(command), `${id}: ${offset}`);
        }
        if (!outcome.ok) assert.deepEqual(after, before);
      }
    }),
    300,
  );
});

Deno.test("an owner leaves its partition only as an earlier owner, or with its node", async () => {
  await assertProperty(
    fc.property(sourceHistory, (commands) => {
      const replica = new Replica();
      for (const command of commands) {
        const before = partitionsOf(replica.state);
        replica.apply(command);
        const after = partitionsOf(replica.state);
        for (const [id, { ownership }] of before) {
          const holders = holdersOf(ownership);
          const now = holdersOf(after.get(id)?.ownership);
          const gone = holders.filter((holder) => !now.includes(holder));
          if (command.type === "settle_partitions") {
            assert.ok(gone.every((node) => node === command.nodeId && node !== ownership.owner));
          } else if (command.type === "forget_node") {
            assert.ok(gone.every((node) => node === command.nodeId));
          } else assert.deepEqual(gone, [], `${command.type} removed ${gone} from ${id}`);
        }
      }
    }),
    300,
  );
});

function holdersOf(ownership: SourcePartition["ownership"] | undefined): readonly NodeId[] {
  if (ownership === undefined) return [];
  const { owner, earlier } = ownership;
  return owner === undefined ? earlier : [owner, ...earlier];
}

Deno.test("earlier owners are unique, exclude the owner, and are counted", async () => {
  await assertProperty(
    fc.property(sourceHistory, (commands) => {
      const replica = new Replica();
      for (const command of commands) replica.apply(command);
      const all = [...partitionsOf(replica.state).values()];
      for (const { ownership: { owner, earlier, epoch } } of all) {
        assert.deepEqual([...new Set(earlier)].sort((a, b) => a - b), earlier);
        assert.ok(owner === undefined || !earlier.includes(owner));
        assert.ok(owner === undefined || epoch > 0);
        assert.ok([owner, ...earlier].every((id) => !id || !replica.state.removedNodes.has(id)));
      }
      const { offsets } = replica.state;
      for (const node of NODES) {
        const owned = all.filter(({ ownership }) => ownership.owner === node);
        const unsettled = all.filter(({ ownership }) => ownership.earlier.includes(node));
        assert.deepEqual(
          [offsets.ownedCount(node), offsets.unsettledCount(node)],
          [owned.length, unsettled.length],
        );
      }
    }),
    300,
  );
});

Deno.test("the generated histories cover all interesting cases", async () => {
  const counts = new Map<string, number>();
  const count = (name: string) => counts.set(name, (counts.get(name) ?? 0) + 1);
  for (const commands of await fc.sample(sourceHistory, { numRuns: 1_000, seed: 1 })) {
    const { state } = new Replica();
    for (const [i, command] of commands.entries()) {
      const { outcome, ownershipChanges } = state.apply({ at: 0, command }, i + 1);
      if (!outcome.ok) count(outcome.code);
      else if ("applied" in outcome.result) {
        for (const applied of outcome.result.applied) count(`${command.type} ${applied}`);
      } else if (ownershipChanges.length > 0) count(command.type);
    }
  }
  const expected = [
    ...["claim", "release", "settle"].map((type) => `${type}_partitions true`),
    ...["claim", "release", "settle"].map((type) => `${type}_partitions false`),
    ...["commit_partition_offsets true", "commit_partition_offsets false"],
    ...["reset_partition_offset", "forget_node", "delete_offsets", "clear_lost true"],
    ...["set_copies true", "set_copies false"],
    ...["aborted", "failed_precondition"],
  ];
  for (const name of expected) {
    assert.ok((counts.get(name) ?? 0) >= 20, `${name}: ${counts.get(name)}`);
  }
});
