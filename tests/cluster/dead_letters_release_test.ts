// Dead letters stay on the node that received the record. Every node can list and replay all of them.

import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { PROTOS, withCluster } from "../support/cluster.ts";
import { pushRecords } from "../support/push_source.ts";
import { until } from "../support/until.ts";
import { collectPayloads, GrpcError, UserService } from "../support/user_services.ts";

const { CreatePipeline, GetPipeline, ListDeadRecords, ReplayDeadRecords } = PROTOS.admin;

Deno.test(
  "any node lists, counts and replays the dead letters of all nodes",
  () =>
    // A copy can outlive its replay for a moment; copies_long_test.ts has the default.
    withCluster({ env: { CONVEYOR_RECORDS__COPIES: "1" } }, async (cluster) => {
      const received = new Set<string>();
      let isFixed = false;
      const collect = collectPayloads((payloads) => {
        for (const payload of payloads) received.add(payload);
      });
      const sink = await UserService.sink((...call) => {
        if (!isFixed) throw new GrpcError(Code.INVALID_ARGUMENT, "not available");
        return collect(...call);
      });
      try {
        const stages = [
          { id: "in", stage_type: "STAGE_TYPE_SOURCE", service_selector: { service_name: "src" } },
          { id: "out", stage_type: "STAGE_TYPE_SINK", endpoint: sink.endpoint },
        ].map((stage) => ({ service_selector: { service_name: stage.id }, ...stage } as never));
        const edges = [{ from_stage: "in", to_stage: "out" }];
        const config = { id: "p", name: "p", enabled: true, stages, edges };
        await cluster.node(1).client.call(CreatePipeline, { config });
        for (const partition of [1, 2]) {
          const { client } = cluster.node(partition);
          // Before that the node rejects the records.
          await until(
            "the node knows the pipeline",
            async () => (await client.call(GetPipeline, { pipeline_id: "p" })).found || undefined,
          );
          const nameOf = ({ sequence }: { sequence: number }) => `${partition}/${sequence}`;
          assert.ok(await pushRecords(client, "src", partition, [1, 10], nameOf, () => {}));
        }
        const other = cluster.node(3).client;
        const stageStatus = async () => {
          const { status } = await other.call(GetPipeline, { pipeline_id: "p" });
          return status?.stage_statuses["out"];
        };
        await until("all records are dead letters", async () =>
          (await stageStatus())?.records_dead === "20" || undefined);
        const { records, next } = await until("they are stored", async () => {
          const list = await other.call(ListDeadRecords, { pipeline_id: "p" });
          return list.records.length >= 20 ? list : undefined;
        });
        assert.equal(next, "");
        const positions = records.map(({ node_id, record }) =>
          `${node_id} ${record?.id?.partition}`
        );
        assert.deepEqual(positions, [...Array(10).fill("1 1"), ...Array(10).fill("2 2")]);
        const history = await until("the history has the records of both nodes", async () => {
          const history = await other.call(PROTOS.admin.GetPipelineHistory, { pipeline_id: "p" });
          return history.points.at(-1)?.dead_letters === "20" ? history : undefined;
        });
        assert.equal(history.points.reduce((sum, { accepted }) => sum + Number(accepted), 0), 20);
        assert.equal(history.events.filter(({ type }) => type === "created").length, 1);
        const search = async (method: typeof PROTOS.admin.SearchDeadRecords, where: string) => {
          const found = { matched: 0, nodes: [] as string[], unreachable: [] as string[] };
          let after = "";
          do {
            const part = await other.call(method, { pipeline_id: "p", where, after, limit: 3 });
            found.matched += Number(part.matched);
            found.nodes.push(...part.records.map(({ node_id }) => node_id));
            found.unreachable.push(...part.unreachable_nodes);
            after = part.next;
          } while (after !== "");
          return found;
        };
        const { SearchDeadRecords, ReplayMatchingDeadRecords } = PROTOS.admin;
        const where = 'record.sequence_number > 6 && record.metadata["conveyor.stage"] == "out"';
        assert.equal((await search(SearchDeadRecords, where)).nodes.join(""), "11112222");
        isFixed = true;
        assert.equal((await search(ReplayMatchingDeadRecords, where)).matched, 8);
        await until("the matches have arrived", () => received.size >= 8 || undefined);
        assert.ok([...received].every((name) => Number(name.split("/")[1]) > 6));
        const replay = await other.tryCall(ReplayDeadRecords, { pipeline_id: "p" });
        if (replay.type === "done") assert.equal(replay.value.replayed, "12");
        else await other.call(ReplayDeadRecords, { pipeline_id: "p" });
        await until("all records have arrived", () => received.size === 20 || undefined);
        await until("no dead letters are left", async () =>
          (await stageStatus())?.records_dead === "0" || undefined);
        await cluster.node(2).kill();
        const rest = await other.call(ListDeadRecords, { pipeline_id: "p" });
        assert.deepEqual([rest.records, rest.unreachable_nodes], [[], ["2"]]);
        assert.deepEqual((await search(SearchDeadRecords, "true")).unreachable, ["2"]);
        const stale = await other.call(ListDeadRecords, { pipeline_id: "p" }, { stale: true });
        assert.deepEqual(stale.records, []);
      } finally {
        sink.crash();
      }
    }),
);
