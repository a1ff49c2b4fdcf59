import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  type Edge,
  PIPELINE_DEFAULTS,
  type PipelineSpec,
  STAGE_DEFAULTS,
  stageGraph,
  type StageType,
} from "../../../model/pipeline/mod.ts";
import { cycles } from "../../../model/pipeline/graph.ts";
import { assertProperty } from "../arbitraries_test.ts";
import { Replica } from "../fixtures_test.ts";
import { SidecarReplica, sidecarSpec } from "./fixtures_test.ts";
import { getPendingAssignments, getSentAssignments } from "./queries.ts";
import type { PipelineAssignment, StageTarget } from "./sidecar.ts";

/** For example `in local, mid b`. */
function shown({ stageIds, targets }: PipelineAssignment): string {
  return targets.flatMap((target, i) => {
    if (target === undefined) return [];
    return [`${stageIds[i]} ${target.type === "local" ? "local" : target.sidecarId}`];
  }).join(", ");
}

function sentTo(replica: Replica, sidecarId: string): string {
  return getSentAssignments(replica.state, sidecarId).map(shown).join("; ");
}

Deno.test("a sidecar that does not report versions gets only stages behind its own", () => {
  const replica = new SidecarReplica();
  replica.registerSidecar("c", ["out", "sink"]);
  assert.equal(sentTo(replica, "a"), "in local, mid b, out c");
  assert.equal(sentTo(replica, "b"), "mid local, out c");
  assert.equal(sentTo(replica, "c"), "out local");
});

Deno.test("a sidecar that reports versions gets all stages, also after it confirmed some", () => {
  const replica = new SidecarReplica();
  const [sent] = getSentAssignments(replica.state, "b");
  const applied = new Map([["etl", sent!.version]]);
  replica.report("b", { appliedVersions: applied });
  assert.equal(sentTo(replica, "b"), "in a, mid local");
  const { assign: [pending] } = getPendingAssignments(replica.state, "b", applied);
  assert.equal(pending?.version, sent!.version + 1);
  assert.deepEqual(getPendingAssignments(replica.state, "b", new Map([["etl", pending.version]])), {
    assign: [],
    revoke: [],
  });
});

Deno.test("an unhealthy local service is replaced by that of another sidecar", () => {
  const replica = new SidecarReplica();
  replica.registerSidecar("b2", ["mid"]);
  replica.report("b", { unhealthyServices: new Set(["mid"]) });
  assert.equal(sentTo(replica, "b"), "mid b2");
  assert.equal(sentTo(replica, "b2"), "mid local");
});

type Fleet = {
  readonly edges: readonly (readonly [from: number, to: number])[];
  readonly sidecars: readonly {
    readonly stages: readonly number[];
    readonly unhealthy: readonly number[];
    readonly confirms: boolean;
  }[];
};

const STAGES = 6;

const sidecars = (confirms: fc.Arbitrary<boolean>): fc.Arbitrary<Fleet["sidecars"]> =>
  fc.array(
    fc.record({
      stages: fc.uniqueArray(fc.nat(STAGES - 1), { minLength: 1, maxLength: STAGES }),
      unhealthy: fc.uniqueArray(fc.nat(STAGES - 1), { maxLength: 1 }),
      confirms,
    }),
    { minLength: 2, maxLength: 6 },
  );

/** Any graph whose edges lead from lower to higher stages. */
const graph = fc.uniqueArray(fc.tuple(fc.nat(STAGES - 1), fc.nat(STAGES - 1)), { maxLength: 12 })
  .map((pairs) => pairs.filter(([from, to]) => from < to));

const chain = Array.from({ length: STAGES - 1 }, (_, i) => [i, i + 1] as const);

const name = (stage: number) => `s${stage}`;

function specOf(edges: Fleet["edges"]): PipelineSpec {
  const stageType: StageType = "transform";
  return {
    id: "p",
    name: "p",
    description: "",
    stages: Array.from({ length: STAGES }, (_, i) => ({
      id: name(i),
      name: name(i),
      stageType,
      selector: {
        serviceName: name(i),
        groupId: "",
        labels: new Map(),
        loadBalance: "round_robin" as const,
      },
      routingRules: [],
      parallelism: 0,
      config: new Map(),
      endpoint: undefined,
      ...STAGE_DEFAULTS,
    })),
    edges: edges.map(([from, to]): Edge => ({
      fromStage: name(from),
      toStage: name(to),
      condition: undefined,
    })),
    enabled: true,
    metadata: new Map(),
    deadLetter: undefined,
    ...PIPELINE_DEFAULTS,
  };
}

/**
 * Where batches go. Nodes are the stages of each sidecar. A sidecar that confirms assignments runs the
 * stage for which it received a batch, and passes it on along the edges. Any other runs all its stages,
 * whichever it received the batch for, and passes it on to all remote ones.
 */
function batchFlow({ edges, sidecars }: Fleet): number[][] {
  const replica = new SidecarReplica();
  const spec = specOf(edges);
  replica.apply({ type: "create_pipeline", spec });
  sidecars.forEach(({ stages }, i) => {
    const services = stages.map((stage) => [name(stage)] as const);
    replica.apply({ type: "register_sidecar", sidecar: sidecarSpec(String(i), ...services) });
  });
  sidecars.forEach(({ unhealthy, confirms }, i) => {
    const appliedVersions = confirms ? new Map([["p", 0]]) : undefined;
    const unhealthyServices = new Set(unhealthy.map(name));
    replica.report(String(i), { unhealthyServices, appliedVersions });
  });
  const next = stageGraph(spec);
  return sidecars.flatMap(({ confirms }, i) => {
    const targets = getSentAssignments(replica.state, String(i))[0]!.targets;
    const node = (stage: number, target: StageTarget | undefined) => {
      if (target === undefined) return [];
      return (target.type === "local" ? i : Number(target.sidecarId)) * STAGES + stage;
    };
    const remote = targets.flatMap((target, stage) =>
      target?.type === "remote" ? node(stage, target) : []
    );
    return Array.from(
      { length: STAGES },
      (_, stage) => confirms ? (next[stage] ?? []).flatMap((to) => node(to, targets[to])) : remote,
    );
  });
}

Deno.test("no batch comes back to a sidecar that passes it on to all remote stages", async () => {
  let flows = 0;
  const isFinite = (fleet: Fleet) => {
    const flow = batchFlow(fleet);
    flows += flow.flat().length;
    assert.deepEqual(cycles(flow), []);
  };
  const never = fc.constant(false);
  await assertProperty(
    fc.property(graph, sidecars(never), (edges, sidecars) => {
      isFinite({ edges, sidecars });
    }),
    300,
  );
  // In a chain this holds even if some of the sidecars confirm assignments.
  const someConfirm = sidecars(fc.boolean()).map((all) =>
    all.map((one) => ({ ...one, unhealthy: [] }))
  );
  await assertProperty(
    fc.property(someConfirm, (sidecars) => isFinite({ edges: chain, sidecars })),
    300,
  );
  assert.ok(flows > 1_000, `only ${flows} ways between sidecars`);
});

Deno.test("records of a chain reach every stage if no other stage is between those of a sidecar", async () => {
  const contiguous = fc.uniqueArray(fc.integer({ min: 1, max: STAGES - 1 }), { maxLength: 4 })
    .map((cuts) => [0, ...cuts.sort((a, b) => a - b), STAGES]);
  await assertProperty(fc.property(contiguous, (cuts) => {
    const sidecars = cuts.slice(1).map((end, i) => ({
      stages: Array.from({ length: end - cuts[i]! }, (_, at) => cuts[i]! + at),
      unhealthy: [],
      confirms: false,
    }));
    const reached = new Set(batchFlow({ edges: chain, sidecars })[0]!.map((node) => node % STAGES));
    for (let stage = cuts[1]!; stage < STAGES; stage++) assert.ok(reached.has(stage));
  }));
});
