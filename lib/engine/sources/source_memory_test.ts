import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { ENDLESS_MEMORY } from "../../base/memory/mod.ts";
import { MIB } from "../../base/mod.ts";
import { TestNode } from "../fixtures_test.ts";
import { SourceMemory } from "./source_memory.ts";

Deno.test("a page that waits for a full pipeline is stored when others need its memory, and no second one", async () => {
  const node = new TestNode();
  const time = node.clock = node.timers = new VirtualTime();
  node.gauge = { ...ENDLESS_MEMORY, budgetBytes: () => 100 * MIB, hasRoom: (it) => it === 0 };
  await node.plane.propose({ type: "create_pipeline", spec: pipelineOf("p", [["src", "sink"]]) });
  await node.restart();
  const { copies, reads, memory: budget } = node.router;
  void copies.claims.findOwners([{ sourceId: "src", partition: 0 }], () => false);
  await time.advance(200);
  const { signal } = new AbortController();
  const partition = node.partition();
  const held = new SourceMemory(budget, signal, () => reads.whenRoom(partition, signal));
  let sequence = 0n;
  void (async () => {
    for (let page = 0; page < 3; page++) {
      await held.reserve(90 * MIB);
      const payload = Buffer.from("item");
      const position = Buffer.from("page");
      const items = Array.from(
        { length: 150 },
        () => ({ sequence: ++sequence, payload, position }),
      );
      await reads.add(partition, items, { signal, storage: "late", seal: (it) => it, held });
      await held.finish();
    }
  })();
  await time.advance(10_000);
  assert.equal(node.ledger.waiting, 100);
  let hasMemory = false;
  void budget.open("read").take(90 * MIB)?.then(() => hasMemory = true);
  await time.advance(10_000);
  assert.deepEqual([hasMemory, node.ledger.waiting, sequence], [true, 150, 150n]);
});
