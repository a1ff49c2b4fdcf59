// A mark names the dead letters of several nodes, in several parts.

import assert from "node:assert/strict";
import { PROTOS, withCluster } from "../support/cluster.ts";
import { runProgram, withTempDir } from "../support/nodes.ts";
import { pushRecords } from "../support/push_source.ts";
import { until } from "../support/until.ts";

const { GetPipeline, ListDeadRecords, SearchDeadRecords } = PROTOS.admin;
const ENV = { CONVEYOR_RECORDS__MAX_DEAD_LETTERS_IN_A_ROW: "1000000" };
const MANIFEST = `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: p }
spec: { source: { service: src }, steps: [{ filter: record.json.paid }], sink: { stdout: {} } }
`;

Deno.test("a discard with a mark keeps the later dead letters of every node", () =>
  withCluster({ env: ENV }, async (cluster) => {
    const { client, addresses: { grpc: address } } = cluster.node(1);
    const pipeline = { pipeline_id: "p" };
    await withTempDir(async (dir) => {
      await Deno.writeTextFile(`${dir}/p.yaml`, MANIFEST);
      const { code, stderr } = await runProgram(["apply", "-f", dir, "--server", address]);
      assert.equal(code, 0, stderr);
    });
    const count = async (): Promise<{ total: number; mark: string }> => {
      for (let total = 0, after = "";;) {
        const part = await client.call(SearchDeadRecords, {
          ...pipeline,
          after,
          count_only: true,
        });
        total += Number(part.matched);
        if (part.next === "") return { total, mark: part.mark };
        after = part.next;
      }
    };
    const fail = async (id: number, range: [number, number], total: number): Promise<string> => {
      const { client } = cluster.node(id);
      await until(
        "the node knows the pipeline",
        async () => (await client.call(GetPipeline, pipeline)).found || undefined,
      );
      assert.ok(await pushRecords(client, "src", id, range, () => "x", () => {}));
      return await until(`${total} have failed`, async () => {
        const counted = await count();
        return counted.total === total ? counted.mark : undefined;
      });
    };
    await fail(1, [1, 1_100], 1_100);
    const mark = await fail(3, [1, 10], 1_110);
    await fail(1, [1_101, 1_101], 1_111);
    await fail(2, [1, 1], 1_112);
    const later = await fail(3, [11, 11], 1_113);
    const discard = (mark: string) =>
      runProgram(["dead", "discard", "p", mark, "--server", address]);
    assert.equal((await discard(mark)).stdout, "1110 records discarded\n");
    assert.match((await discard(later)).stderr, /1113 dead letters were shown, 3 match now/);
    const { records } = await client.call(ListDeadRecords, pipeline);
    const left = records.map(({ node_id, record }) => `${node_id} ${record?.id?.sequence_number}`);
    assert.deepEqual(left, ["1 1101", "2 1", "3 11"]);

    const { mark: ofAll } = await count();
    await cluster.node(3).kill();
    await cluster.leader();
    const { stdout, stderr } = await discard(ofAll);
    assert.equal(stdout + stderr.slice(0, 23), "2 records discarded\nnode 3 does not respond");
  }));
