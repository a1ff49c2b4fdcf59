// A node assigns the stages of a pipeline to sidecars.

import assert from "node:assert/strict";
import type { StageTarget } from "../../lib/cluster/state/mod.ts";
import { withNode } from "../support/nodes.ts";
import { TestSidecar } from "../support/sidecar.ts";
import { until } from "../support/until.ts";
import { createPipeline } from "../support/user_pipelines.ts";

const SERVICE_TYPES = { orders: "source", mask: "transform", lake: "sink" } as const;

/** Starts a sidecar with these local services. */
function startSidecar(
  node: string,
  sidecarId: string,
  services: readonly (keyof typeof SERVICE_TYPES)[],
): TestSidecar {
  const localServices = services.map((serviceName) => ({
    serviceName,
    serviceType: SERVICE_TYPES[serviceName],
    endpoint: "127.0.0.1:9000",
  }));
  const endpoint = `${sidecarId}.local:7000`;
  const health = { leaseExpired: false, draining: false, unhealthyServices: new Set<string>() };
  return new TestSidecar({
    spec: { sidecarId, endpoint, localServices, ...health },
    nodes: [node],
  });
}

Deno.test("a stage moves to another sidecar when the lease of its sidecar expires", () =>
  withNode(async (node) => {
    await createPipeline(node, {
      id: "p",
      edges: [["orders", "mask"], ["mask", "lake"]],
      services: {},
    });
    const source = startSidecar(node.address, "a", ["orders"]);
    const hosts = ["b", "c"].map((id) => startSidecar(node.address, id, ["mask", "lake"]));
    const waitForTarget = (isExpected: (target: StageTarget) => boolean) =>
      until("the target of mask", () => {
        const target = source.running.get("p")?.targets.get("mask");
        return target !== undefined && isExpected(target) ? target : undefined;
      });
    try {
      await until("all sidecars have confirmed their assignments", () => {
        return [source, ...hosts].every((sidecar) => sidecar.isSettled) || undefined;
      });
      const first = await waitForTarget(({ type }) => type === "remote");
      assert.ok(first.type === "remote");
      const isHost = ({ spec }: TestSidecar) => spec.sidecarId === first.sidecarId;
      await hosts.find(isHost)?.crash();
      const next = await waitForTarget((target) =>
        target.type === "remote" && target.sidecarId !== first.sidecarId
      );
      assert.ok(next.type === "remote");
      assert.equal(next.endpoint, `${next.sidecarId}.local:7000`);
    } finally {
      await Promise.all([source, ...hosts].map((sidecar) => sidecar.crash()));
    }
  }, { env: { CONVEYOR_SIDECARS__HEARTBEAT_INTERVAL_SECS: "1" } }));
