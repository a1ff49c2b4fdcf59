// Churn of the objects of the control plane. Some end in order, and some are left to expire.

import { Buffer } from "node:buffer";
import { status as Code } from "@grpc/grpc-js";
import { PROTOS } from "../../../support/cluster.ts";
import type { Churn } from "./churn.ts";
import { createPipeline, service } from "./pipeline.ts";
import { Registration } from "./registration.ts";

const { access, checkpoint, registry, sidecars: coordinator } = PROTOS;

const services: Churn = {
  name: "services",
  everyMs: 500,
  prepare: (world) => async (round) => {
    const name = world.freshName("service");
    await using registration = await Registration.start(world, name, "TRANSFORM");
    await world.clients.call(registry.GetServiceEndpoints, { service_name: name });
    if (round % 4 === 0) await registration.abandon();
  },
};

const groups: Churn = {
  name: "groups",
  everyMs: 2_000,
  prepare: (world) => async (round) => {
    const { clients, freshName } = world;
    const group_id = freshName("group");
    await using first = await Registration.start(world, group_id, "TRANSFORM");
    await using second = await Registration.start(world, group_id, "TRANSFORM");
    for (const { id } of [first, second]) {
      await clients.call(registry.JoinGroup, { service_id: id, group_id });
    }
    const offset = { group_id, source_id: freshName("topic"), offset: 1 };
    await clients.call(checkpoint.CommitGroupOffset, offset);
    const repeats = [Code.NOT_FOUND, Code.FAILED_PRECONDITION];
    await clients.callOnce(registry.LeaveGroup, { service_id: first.id, group_id }, repeats);
    if (round % 4 === 0) await second.abandon();
  },
};

const sidecars: Churn = {
  name: "sidecars",
  everyMs: 4_000,
  prepare: (world) => async (round) => {
    const { clients, freshName } = world;
    const sidecar_id = freshName("sidecar");
    const source = freshName("source");
    const sink = freshName("sink");
    await clients.call(coordinator.RegisterSidecar, {
      sidecar_id,
      pod_name: freshName("pod"),
      namespace: freshName("namespace"),
      sidecar_endpoint: `${sidecar_id}.invalid:1`,
      local_services: [
        { service_name: source, service_type: "SERVICE_TYPE_SOURCE", local_endpoint: "pod:1" },
        { service_name: sink, service_type: "SERVICE_TYPE_SINK", local_endpoint: "pod:2" },
      ],
    });
    using _watch = clients.watch(coordinator.WatchPipelineAssignments, { sidecar_id });
    const stages = { source: service(source), sink: service(sink) };
    await using _pipeline = await createPipeline(world, freshName("hosted"), stages);
    const { commands } = await clients.call(coordinator.Heartbeat, { sidecar_id });
    const applied = Object.fromEntries(
      commands.flatMap(({ assign }) => assign ? [[assign.pipeline_id, assign.version]] : []),
    );
    await clients.call(coordinator.Heartbeat, { sidecar_id, applied });
    if (round % 4 !== 0) await clients.callOnce(coordinator.DeregisterSidecar, { sidecar_id });
  },
};

const checkpoints: Churn = {
  name: "checkpoints",
  everyMs: 1_000,
  prepare: ({ clients, freshName }) => async () => {
    const service_id = freshName("job");
    const source_id = freshName("topic");
    const saved = { service_id, checkpoint_id: freshName("state"), data: Buffer.alloc(512, 1) };
    const watermark = { source_id, position: 1, timestamp: { seconds: 1 } };
    await clients.call(checkpoint.SaveCheckpoint, saved);
    await clients.call(checkpoint.CommitOffset, { source_id, offset: 1 });
    await clients.call(checkpoint.ReportWatermark, { watermark });
    await clients.callOnce(checkpoint.DeleteOffsets, { source_id });
    await clients.callOnce(checkpoint.DeleteCheckpoint, { service_id });
  },
};

const tokens: Churn = {
  name: "tokens",
  everyMs: 1_000,
  prepare: ({ clients, freshName }) => async (round) => {
    const name = freshName("token");
    if (round % 2 === 0) {
      const expiring = { name, role: "ROLE_VIEWER", expires_after: { seconds: 2 } } as const;
      await clients.callOnce(access.CreateToken, expiring);
      return;
    }
    const created = await clients.callOnce(access.CreateToken, { name, role: "ROLE_VIEWER" });
    if (created !== undefined) await clients.call(registry.ListServices, { name }, created.token);
    await clients.callOnce(access.RevokeToken, { name });
  },
};

export const CONTROL_CHURN: readonly Churn[] = [services, groups, sidecars, checkpoints, tokens];
