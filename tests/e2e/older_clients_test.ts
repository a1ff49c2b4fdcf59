// Sidecars and the operator of the first generation, which know none of this project's additions.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { status as Code } from "@grpc/grpc-js";
import type { PipelineConfig } from "../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import { PROTOS, type TestNode, testsWithSharedNode } from "../support/nodes.ts";
import { OlderSidecar } from "../support/older_sidecar.ts";

const { admin } = PROTOS;

const test = testsWithSharedNode();

/** The pipeline that the operator creates for a Pipeline object. It sends labels in any order. */
function operatorPipeline(name: string, labels: Readonly<Record<string, string>>): PipelineConfig {
  const stage = (id: string, service: string, type: "SOURCE" | "TRANSFORM" | "SINK") => ({
    id: `${name}-${id}`,
    name: service,
    stage_type: `STAGE_TYPE_${type}` as const,
    service_selector: {
      service_name: service,
      load_balance: "LOAD_BALANCE_ROUND_ROBIN" as const,
    },
    parallelism: 1,
  });
  return {
    id: `default/${name}`,
    name,
    stages: [
      stage("source", `${name}-orders`, "SOURCE"),
      stage("transform-0", `${name}-mask`, "TRANSFORM"),
      stage("sink", `${name}-warehouse`, "SINK"),
    ],
    edges: [
      { from_stage: `${name}-source`, to_stage: `${name}-transform-0` },
      { from_stage: `${name}-transform-0`, to_stage: `${name}-sink` },
    ],
    enabled: true,
    metadata: labels,
  };
}

async function revision(node: TestNode): Promise<string> {
  return (await node.call(admin.GetClusterStatus, {})).revision;
}

test("two sidecars that pass batches on to all remote stages do so once", async (node) => {
  const network = new Map<string, OlderSidecar>();
  const sidecar = (pod: string, port: number, service: string, type: "TRANSFORM" | "SINK") =>
    new OlderSidecar({
      router: node.address,
      pod,
      endpoint: `127.0.0.1:${port}`,
      services: [{
        service_name: `loop-${service}`,
        service_type: `SERVICE_TYPE_${type}`,
        local_endpoint: `127.0.0.1:${port + 1}`,
      }],
      network,
    });
  const mask = sidecar("mask-0", 20_000, "mask", "TRANSFORM");
  const warehouse = sidecar("warehouse-0", 20_010, "warehouse", "SINK");
  const config = operatorPipeline("loop", {});
  await node.call(admin.CreatePipeline, { config });
  await mask.register();
  await warehouse.register();
  await mask.beat();
  await warehouse.beat();
  assert.deepEqual(mask.targets("default/loop"), {
    "loop-transform-0": "127.0.0.1:20001",
    "loop-sink": "127.0.0.1:20010",
  });
  assert.deepEqual(warehouse.targets("default/loop"), { "loop-sink": "127.0.0.1:20011" });
  await mask.process("default/loop");
  assert.deepEqual([mask.batches, warehouse.batches], [1, 1]);
  // The registration and the first heartbeat have sent it; it is not repeated at once.
  const received = mask.assigned.length;
  for (let i = 0; i < 5; i++) await mask.beat();
  assert.equal(mask.assigned.length, received);
  await Promise.all([mask.stop(), warehouse.stop()]);
});

test("the operator's probe asks for the status of the health service", async (node) => {
  const service = Buffer.from("grpc.health.v1.Health");
  const response = await node.call({
    path: "/grpc.health.v1.Health/Check",
    requestSerialize: (name: Buffer) => Buffer.concat([Buffer.from([0x0a, name.length]), name]),
    responseDeserialize: (bytes: Buffer) => [...bytes],
  }, service);
  const serving = [0x08, 1];
  assert.deepEqual(response, serving);
});

test("the operator creates its pipeline again after a restart, and deletes it", async (node) => {
  const pipeline_id = "default/restart";
  const create = (config: PipelineConfig) => node.call(admin.CreatePipeline, { config });
  const created = await create(operatorPipeline("restart", { team: "shop", tier: "1" }));
  await node.call(admin.EnablePipeline, { pipeline_id });
  const before = await revision(node);
  // It has forgotten the id that it was given.
  const again = await create(operatorPipeline("restart", { tier: "1", team: "shop", stamp: "2" }));
  assert.deepEqual(again, created);
  await node.call(admin.EnablePipeline, { pipeline_id });
  assert.equal(await revision(node), before);

  const almost = operatorPipeline("restart", {});
  const changed = { ...almost, stages: almost.stages!.map((one) => ({ ...one, parallelism: 2 })) };
  const refused = await node.callError(admin.CreatePipeline, { config: changed });
  assert.equal(refused.code, Code.ALREADY_EXISTS);
  assert.match(refused.details, /already exists with different values of stages; update it/);

  await node.call(admin.DisablePipeline, { pipeline_id, drain: true });
  const deleted = await node.call(admin.DeletePipeline, { pipeline_id, force: false });
  assert.deepEqual(deleted, { success: true, error: "", pending_records: "0" });
  assert.equal((await node.call(admin.GetPipeline, { pipeline_id })).found, false);
});

test("the operator's repeated updates write nothing", async (node) => {
  const pipeline_id = "default/repeat";
  await node.call(admin.CreatePipeline, { config: operatorPipeline("repeat", { a: "1", b: "2" }) });
  const before = await revision(node);
  for (const labels of [{ a: "1", b: "2" }, { b: "2", a: "1" }, { a: "1", b: "2" }]) {
    const config = operatorPipeline("repeat", labels);
    const { success, version } = await node.call(admin.UpdatePipeline, { pipeline_id, config });
    assert.deepEqual([success, version], [true, "1"]);
    await node.call(admin.EnablePipeline, { pipeline_id });
  }
  assert.equal(await revision(node), before);
});

test("a sidecar announces an IPv6 address without brackets", async (node) => {
  const register = (sidecar_endpoint: string) => ({
    sidecar_id: "default/ipv6",
    pod_name: "ipv6",
    namespace: "default",
    sidecar_endpoint,
    local_services: [],
  });
  const { RegisterSidecar, ListSidecars } = PROTOS.sidecars;
  assert.equal((await node.call(RegisterSidecar, register("fd00::12:50053"))).success, true);
  const { sidecars: [stored] } = await node.call(ListSidecars, { sidecar_id: "default/ipv6" });
  assert.equal(stored?.sidecar_endpoint, "[fd00::12]:50053");
  const ambiguous = await node.callError(RegisterSidecar, register("fd00::12:7000"));
  assert.equal(ambiguous.code, Code.INVALID_ARGUMENT);
  assert.match(ambiguous.details, /the port of fd00::12:7000 is ambiguous/);
});
