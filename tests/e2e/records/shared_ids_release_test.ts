// One record can become several dead letters, which have the same id.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROTOS, runProgram, withNode } from "../../support/nodes.ts";
import { pushRecords } from "../../support/push_source.ts";
import { until } from "../../support/until.ts";
import { createPipeline } from "../../support/user_pipelines.ts";
import { collectPayloads, mapPayloads, UserService } from "../../support/user_services.ts";

Deno.test(
  "the outputs of a record are corrected one by one, and count as one record",
  () =>
    withNode(async (node, dir) => {
      const received: string[] = [];
      let isRepaired = false;
      using split = await UserService.transform(mapPayloads(() => ["a", "b", "b", ""]));
      const write = collectPayloads((payloads) => void received.push(...payloads));
      using sink = await UserService.sink((request, peer) => {
        if (isRepaired) return write(request, peer);
        const results = (request.batch?.records ?? []).map(({ id }) => ({
          record_id: id,
          success: false,
        }));
        return { status: "WRITE_STATUS_PARTIAL", results };
      });
      const edges = [["src", "split"], ["split", "sink"]] as const;
      await createPipeline(node, { id: "p", edges, services: { split, sink } });
      const readLedger = async () => {
        const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id: "p" });
        const { accepted, delivered, dead, waiting } = status?.ledger ?? {};
        return [accepted, delivered, dead, waiting].map(Number);
      };
      await pushRecords(node, "src", 0, [1, 1], () => "record", () => {});
      const dead = (...args: string[]) => runProgram(["dead", ...args, "--server", node.address]);
      const exportAll = () =>
        until("all outputs are dead letters", async () => {
          const lines = (await dead("export", "p")).stdout.trim().split("\n");
          return lines.length === 4 ? lines : undefined;
        });
      const replay = async (lines: readonly string[]) => {
        await Deno.writeTextFile(join(dir, "dead.jsonl"), lines.join("\n"));
        return await dead("replay", "p", "--from", join(dir, "dead.jsonl"));
      };

      assert.equal(
        (await replay(await exportAll())).stdout,
        "4 records replayed, 4 failed again\n",
      );
      assert.deepEqual(await readLedger(), [1, 0, 1, 0]);
      isRepaired = true;
      const [first = "", ...others] = await exportAll();
      const ambiguous = await replay([
        JSON.stringify({ ...JSON.parse(first), checksum: undefined }),
      ]);
      assert.match(ambiguous.stderr, /src\/0\/1 is the id of dead letters with different payloads/);
      const corrected = JSON.stringify({ ...JSON.parse(first), payload_text: "fixed" });
      assert.equal((await replay([corrected])).stdout, "1 record replayed\n");
      assert.equal((await replay(others)).code, 0);
      assert.deepEqual(received, ["fixed", "b", "b", ""]);
      assert.deepEqual(await readLedger(), [1, 1, 0, 0]);
    }),
);
