import assert from "node:assert/strict";
import type { StageType } from "../../../model/pipeline/mod.ts";
import {
  planAssignments,
  type PlannedAssignment,
  type PlannedPipeline,
  type PlannedSidecar,
  planTargets,
} from "./assignment_planner.ts";
import { pipelineOf, sidecarOf } from "./fixtures_test.ts";

const ETL = pipelineOf("etl", ["orders", "source"], ["clean", "transform"], ["store", "sink"]);

Deno.test("a stage goes to the local service, or else to a sidecar that hosts it", () => {
  const [a, b] = [
    sidecarOf("a", ["orders", "source"]),
    sidecarOf("b", ["clean"], ["store", "sink"]),
  ];
  assert.deepEqual(planTargets(ETL, a, [a, b]), [
    { type: "local", endpoint: "127.0.0.1:9000" },
    { type: "remote", sidecarId: "b", endpoint: "b:7000" },
    { type: "remote", sidecarId: "b", endpoint: "b:7000" },
  ]);
  assert.deepEqual(planTargets(ETL, b, [a, b]).map((target) => target?.type), [
    "remote",
    "local",
    "local",
  ]);
});

Deno.test("a stage without a host has no target", () => {
  const a = sidecarOf("a", ["orders", "source"]);
  assert.deepEqual(planTargets(ETL, a, [a]).map((target) => target?.type), [
    "local",
    undefined,
    undefined,
  ]);
});

Deno.test("a service with the right name but another type does not host a stage", () => {
  const a = sidecarOf("a", ["orders", "source"]);
  const b = sidecarOf("b", ["clean", "sink"]);
  assert.equal(planTargets(ETL, a, [a, b])[1], undefined);
  assert.deepEqual(planAssignments([ETL], [b]), []);
});

Deno.test("an unreachable sidecar still uses its local service, but gets nothing from others", () => {
  const a = sidecarOf("a", ["orders", "source"]);
  const b = sidecarOf("b", ["clean"]);
  for (const unreachable of [{ ...b, leaseExpired: true }, { ...b, draining: true }]) {
    assert.equal(planTargets(ETL, a, [a, unreachable])[1], undefined);
    assert.equal(planTargets(ETL, unreachable, [a, unreachable])[1]?.type, "local");
  }
});

Deno.test("an unhealthy service gets nothing, not even from its own sidecar", () => {
  const b = { ...sidecarOf("b", ["clean"]), unhealthyServices: new Set(["clean"]) };
  const c = sidecarOf("c", ["clean"]);
  assert.deepEqual(planTargets(ETL, b, [b, c])[1], {
    type: "remote",
    sidecarId: "c",
    endpoint: "c:7000",
  });
  assert.equal(planTargets(ETL, c, [b, c])[1]?.type, "local");
  assert.equal(planTargets(ETL, b, [b])[1], undefined);
});

Deno.test("a pipeline is assigned to sidecars with one of its services, healthy or not", () => {
  const unhealthy = { ...sidecarOf("unhealthy", ["clean"]), unhealthyServices: new Set(["clean"]) };
  const planned = planAssignments([ETL], [unhealthy, sidecarOf("other", ["something"])]);
  assert.deepEqual(planned.map(({ sidecarId }) => sidecarId), ["unhealthy"]);
});

const SIDECARS = 10;
const PIPELINES = 60;

/** Each service runs next to 3 to 7 of 10 sidecars. */
function sampleFleet(): { pipelines: PlannedPipeline[]; sidecars: PlannedSidecar[] } {
  const services: [string, StageType][] = [];
  for (let i = 0; i < 12; i++) {
    services.push([`service-${i}`, (["source", "transform", "sink"] as const)[i % 3]!]);
  }
  const sidecars = Array.from(
    { length: SIDECARS },
    (_, i) =>
      sidecarOf(`sidecar-${i}`, ...services.filter((_, s) => (i * 7 + s * 5) % 10 < 3 + s % 5)),
  );
  const pipelines = Array.from({ length: PIPELINES }, (_, i) =>
    pipelineOf(
      `pipeline-${i}`,
      services[3 * (i % 4)]!,
      services[3 * ((i + 1) % 4) + 1]!,
      services[3 * ((i + 2) % 4) + 2]!,
    ));
  return { pipelines, sidecars };
}

type Target = PlannedAssignment["targets"][number];

function byStage(planned: readonly PlannedAssignment[]): Map<string, Target> {
  const targets = new Map<string, Target>();
  for (const { sidecarId, pipelineId, stageIds, targets: all } of planned) {
    stageIds.forEach((stage, i) => targets.set(`${sidecarId} ${pipelineId} ${stage}`, all[i]));
  }
  return targets;
}

function hostOf(target: Target): string | undefined {
  return target?.type === "remote" ? target.sidecarId : target?.type;
}

Deno.test("removing a sidecar only moves the stages that it hosted", () => {
  const { pipelines, sidecars } = sampleFleet();
  const before = byStage(planAssignments(pipelines, sidecars));
  for (const removed of sidecars) {
    const after = byStage(
      planAssignments(pipelines, sidecars.filter((other) => other !== removed)),
    );
    let moved = 0;
    for (const [key, target] of after) {
      const was = before.get(key);
      if (hostOf(was) === hostOf(target)) continue;
      moved++;
      assert.equal(hostOf(was), removed.sidecarId, `${key} moved from ${hostOf(was)}`);
    }
    const hostedByIt = [...before].filter(([key, target]) =>
      hostOf(target) === removed.sidecarId && after.has(key)
    );
    assert.equal(moved, hostedByIt.length);
    assert.ok(moved < after.size / 4, `${moved} of ${after.size} moved`);
  }
});

Deno.test("senders are spread evenly over the hosts", () => {
  const hosts = Array.from({ length: 8 }, (_, i) => sidecarOf(`host-${i}`, ["clean"]));
  const senders = Array.from(
    { length: 40 },
    (_, i) => sidecarOf(`sender-${i}`, ["orders", "source"]),
  );
  const pipelines = Array.from({ length: 20 }, (_, i) => ({ ...ETL, id: `etl-${i}` }));
  const counts = new Map<string | undefined, number>();
  const planned = planAssignments(pipelines, [...hosts, ...senders]);
  for (const { sidecarId, targets } of planned) {
    if (!sidecarId.startsWith("sender")) continue;
    const host = hostOf(targets[1]);
    counts.set(host, (counts.get(host) ?? 0) + 1);
  }
  // 800 choices over 8 hosts: 100 each, with a standard deviation of 9.
  assert.equal(counts.size, hosts.length);
  for (const count of counts.values()) assert.ok(count > 60 && count < 140, `${count}`);
});

Deno.test("the plan does not depend on the order of pipelines and sidecars", () => {
  const { pipelines, sidecars } = sampleFleet();
  const one = byStage(planAssignments(pipelines, sidecars));
  const other = byStage(planAssignments(pipelines.toReversed(), sidecars.toReversed()));
  assert.deepEqual(new Map([...other].sort()), new Map([...one].sort()));
});
