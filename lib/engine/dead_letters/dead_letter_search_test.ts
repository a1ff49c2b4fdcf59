import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { systemClock, systemTimers } from "../../base/system.ts";
import type { StoredDeadLetter } from "../../cluster/storage/mod.ts";
import { encodeRecord } from "../fixtures_test.ts";
import { encodeDeadLetterInfo } from "../store/dead_letter_info.ts";
import type { DeadLetterRange } from "./dead_letter_manager.ts";
import { keyOf } from "./dead_letter_reader.ts";
import { DeadLetterSearch } from "./dead_letter_search.ts";

/** All have the same id. */
function letterOf(payload: string, position: number): StoredDeadLetter {
  const failure = { error: "refused", attempts: 1, failedAt: 0 };
  const info = encodeDeadLetterInfo({ ...failure, sourceId: "s", partition: 0, sequence: "1" });
  const record = encodeRecord({ sequence: 1, payload });
  return { pipelineId: "p", stageId: "sink", position, info, payload: record };
}

Deno.test("a replay that finds the pipeline full continues with the next match", async () => {
  const payloads = ['{"n":1}', "{}", '{"n":2}', '{"n":1}', "x", '{"n":1}', "{}", '{"n":1}', "{}"];
  let letters = payloads.map(letterOf);
  const replayed: number[] = [];
  const after = (key?: { position: number } | null) =>
    letters.filter(({ position }) => position > (key?.position ?? -1));
  const search = new DeadLetterSearch({
    ...{ nodeId: nodeId(1), clock: systemClock, timers: systemTimers, countFinished: () => 0 },
    deadLetters: {
      read: (_, key) => ReadableStream.from(after(key)).values() as never,
      nextPosition: () => payloads.length + replayed.length,
      discard: () => assert.fail("discarded"),
      // There is room for one, which fails again.
      replay: (_, selection, range) => {
        const letter = after(range.after).find((it) => selection.match(it))!;
        const again = letterOf('{"n":1}', payloads.length + replayed.length);
        letters = [...letters.filter((it) => it !== letter), again];
        replayed.push(letter.position);
        return Promise.resolve({ count: 1, next: { after: keyOf(letter), end: range.end } });
      },
    },
  });
  const filter = { pipelineId: "p", stageId: "" };
  const query = { action: "replay", filter, where: "record.json.n == 1" } as const;
  const sums = { matched: 0, searched: 0, failed: 0 };
  let next: Omit<DeadLetterRange, "limit"> | undefined = { after: null, end: null };
  while (next !== undefined) {
    const part = await search.run(query, { ...next, limit: 3 });
    sums.matched += part.matched;
    sums.searched += part.counts.searched;
    sums.failed += part.counts.failed;
    next = part.next;
  }
  assert.deepEqual(replayed, [0, 3, 5, 7]);
  assert.deepEqual(sums, { matched: 4, searched: 9, failed: 4 });
});
