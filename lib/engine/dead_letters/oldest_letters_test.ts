import assert from "node:assert/strict";
import { STATUS } from "../buffer/mod.ts";
import { sequences, TestNode } from "../fixtures_test.ts";
import { DeadLetterReader } from "./dead_letter_reader.ts";
import { OldestLetters } from "./oldest_letters.ts";

Deno.test("the status of one pipeline reads and counts no dead letters of the others", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 1));
  await node.finish(node.take()!, STATUS.dead);
  const [letter] = await node.store.listDeadLetters({ pipelineId: "p", limit: 1 });
  await node.router.stop();
  const stages = Array.from(
    { length: 200 },
    (_, i) => ({ pipelineId: `p${i}`, stageId: "s", count: 1 }),
  );
  let workCount = 0;
  const reader = new DeadLetterReader({
    deadLetterCounts(only) {
      const found = stages.filter(({ pipelineId }) => pipelineId === (only ?? pipelineId));
      workCount += found.length;
      return found;
    },
    listDeadLetters() {
      workCount++;
      return Promise.resolve([letter!]);
    },
  });
  const oldest = new OldestLetters();
  for (const stage of stages) {
    await oldest.refresh(reader, stage.pipelineId);
    assert.ok(oldest.get(stage));
  }
  await new OldestLetters().refresh(reader);
  assert.ok(workCount <= 6 * stages.length, `${workCount} counts and reads`);
});
