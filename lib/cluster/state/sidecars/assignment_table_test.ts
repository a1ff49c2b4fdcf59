import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  planAssignments,
  type PlannedPipeline,
  type PlannedSidecar,
} from "./assignment_planner.ts";
import { AssignmentTable } from "./assignment_table.ts";
import { pipelineOf, type ServiceName, sidecarOf } from "./fixtures_test.ts";
import type { AssignmentChange, PipelineAssignment } from "./sidecar.ts";

/** Few services, so that sidecars and pipelines match. */
const services = fc.subarray<ServiceName>([["s", "source"], ["t"], ["u"], ["v", "sink"]], {
  minLength: 1,
});

type PipelineStep = {
  readonly type: "pipeline";
  readonly id: string;
  readonly services: ServiceName[] | undefined;
  readonly redefined: boolean;
};

type SidecarStep = {
  readonly type: "sidecar";
  readonly id: string;
  readonly status: undefined | {
    readonly services: ServiceName[];
    readonly unhealthy: string[];
    readonly leaseExpired: boolean;
    readonly draining: boolean;
    readonly port: number;
  };
};

const steps: fc.Arbitrary<(PipelineStep | SidecarStep)[]> = fc.array(
  fc.oneof(
    fc.record({
      type: fc.constant("pipeline" as const),
      id: fc.constantFrom("p1", "p2", "p3"),
      services: fc.option(services, { nil: undefined, freq: 4 }),
      redefined: fc.boolean(),
    }),
    fc.record({
      type: fc.constant("sidecar" as const),
      id: fc.constantFrom("a", "b", "c", "d", "e"),
      status: fc.option(
        fc.record({
          services,
          unhealthy: fc.subarray(["s", "t", "u"], { maxLength: 1 }),
          leaseExpired: fc.boolean(),
          draining: fc.boolean(),
          port: fc.integer({ min: 1, max: 2 }),
        }),
        { nil: undefined, freq: 4 },
      ),
    }),
  ),
  { maxLength: 40, size: "max" },
);

/** Knows all assignments only from their changes. */
class ChangeFollower {
  readonly #assignments = new Map<string, Map<string, PipelineAssignment>>();

  follow(changes: readonly AssignmentChange[]): void {
    for (const { kind, sidecarId, assignment } of changes) {
      const assignments = this.#assignments.get(sidecarId) ?? new Map<string, PipelineAssignment>();
      this.#assignments.set(sidecarId, assignments);
      const before = assignments.get(assignment.pipelineId);
      assert.equal(before === undefined, kind === "assigned", `${kind} ${sidecarId}`);
      if (kind === "revoked") {
        assignments.delete(assignment.pipelineId);
      } else {
        assert.ok(assignment.version > (before?.version ?? 0));
        assignments.set(assignment.pipelineId, assignment);
      }
    }
  }

  forget(sidecarId: string): void {
    this.#assignments.delete(sidecarId);
  }

  assignmentsOf(sidecarId: string): PipelineAssignment[] {
    return [...this.#assignments.get(sidecarId)?.values() ?? []]
      .sort((a, b) => a.pipelineId < b.pipelineId ? -1 : 1);
  }
}

/** Applies generated steps to the table, and to the inputs of the planner. */
class TableRun {
  readonly table = new AssignmentTable();
  readonly pipelines = new Map<string, PlannedPipeline>();
  readonly sidecars = new Map<string, PlannedSidecar>();
  readonly follower = new ChangeFollower();

  setPipeline({ id, services, redefined }: PipelineStep, revision: number): void {
    const pipeline = services && pipelineOf(id, ...services);
    if (pipeline === undefined) this.pipelines.delete(id);
    else this.pipelines.set(id, pipeline);
    this.follower.follow(this.table.setPipeline(id, pipeline, redefined, revision));
  }

  setSidecar({ id, status }: SidecarStep, revision: number): void {
    if (status === undefined) {
      this.sidecars.delete(id);
      this.follower.follow(this.table.setSidecar(id, undefined, revision));
      this.follower.forget(id);
      return;
    }
    const { services, unhealthy, leaseExpired, draining, port } = status;
    const sidecar: PlannedSidecar = {
      ...sidecarOf(id, ...services),
      unhealthyServices: new Set(unhealthy),
      leaseExpired,
      draining,
      endpoint: `${id}:${port}`,
    };
    this.sidecars.set(id, sidecar);
    this.follower.follow(this.table.setSidecar(id, sidecar, revision));
  }
}

function withoutVersions(table: AssignmentTable, sidecars: Iterable<PlannedSidecar>) {
  return [...sidecars].flatMap(({ sidecarId }) =>
    table.assignmentsOf(sidecarId).map(({ pipelineId, stageIds, targets }) => ({
      sidecarId,
      pipelineId,
      stageIds,
      targets,
    }))
  ).sort(byIds);
}

function byIds(
  a: { sidecarId: string; pipelineId: string },
  b: { sidecarId: string; pipelineId: string },
): number {
  return `${a.sidecarId} ${a.pipelineId}` < `${b.sidecarId} ${b.pipelineId}` ? -1 : 1;
}

Deno.test("incremental updates have the same result as planning from scratch", async () => {
  await fc.assert(
    fc.property(steps, (steps) => {
      const run = new TableRun();
      const { table, pipelines, sidecars, follower } = run;
      steps.forEach((step, i) => {
        if (step.type === "pipeline") run.setPipeline(step, i + 1);
        else run.setSidecar(step, i + 1);
        const planned = planAssignments([...pipelines.values()], [...sidecars.values()]);
        assert.deepEqual(withoutVersions(table, sidecars.values()), planned.sort(byIds));
        for (const id of sidecars.keys()) {
          assert.deepEqual(table.assignmentsOf(id), follower.assignmentsOf(id));
        }
      });
    }),
    { numRuns: 300 },
  );
});

Deno.test("an assignment that does not change keeps its version", () => {
  const table = new AssignmentTable();
  const etl = pipelineOf("etl", ["orders", "source"], ["clean"]);
  table.setPipeline("etl", etl, false, 1);
  table.setSidecar("a", sidecarOf("a", ["orders", "source"]), 2);
  table.setSidecar("b", sidecarOf("b", ["clean"]), 3);
  assert.equal(table.assignment("a", "etl")?.version, 3);
  assert.deepEqual(table.setSidecar("b", sidecarOf("b", ["clean"]), 4), []);
  assert.deepEqual(table.setPipeline("etl", { ...etl }, false, 5), []);
  assert.deepEqual(table.setSidecar("c", sidecarOf("c", ["unrelated"]), 6), []);
  assert.equal(table.assignment("a", "etl")?.version, 3);
});

Deno.test("a new endpoint of a sidecar updates only the sidecars that send to it", () => {
  const table = new AssignmentTable();
  table.setPipeline("etl", pipelineOf("etl", ["orders", "source"], ["clean"]), false, 1);
  table.setSidecar("a", sidecarOf("a", ["orders", "source"]), 2);
  table.setSidecar("b", sidecarOf("b", ["clean"]), 3);
  const moved = { ...sidecarOf("b", ["clean"]), endpoint: "elsewhere:1" };
  const changes = table.setSidecar("b", moved, 4);
  assert.deepEqual(changes.map(({ kind, sidecarId }) => [kind, sidecarId]), [["updated", "a"]]);
  assert.equal(changes[0]?.assignment.targets[1]?.endpoint, "elsewhere:1");
});

Deno.test("a redefined pipeline updates all its assignments but keeps their targets", () => {
  const table = new AssignmentTable();
  const etl = pipelineOf("etl", ["orders", "source"], ["clean"]);
  table.setPipeline("etl", etl, false, 1);
  table.setSidecar("a", sidecarOf("a", ["orders", "source"]), 2);
  table.setSidecar("b", sidecarOf("b", ["clean"]), 3);
  table.setSidecar("c", sidecarOf("c", ["unrelated"]), 4);
  const before = table.assignment("a", "etl")?.targets;
  const changes = table.setPipeline("etl", { ...etl }, true, 5);
  assert.deepEqual(
    changes.map(({ kind, sidecarId, assignment }) => [kind, sidecarId, assignment.version]),
    [["updated", "a", 5], ["updated", "b", 5]],
  );
  assert.deepEqual(table.assignment("a", "etl")?.targets, before);
});
