import assert from "node:assert/strict";
import type { ReplicatedState } from "../state.ts";
import { explainStage, type StageExplanation, type StageQuery } from "./explain_stage.ts";
import { SidecarReplica } from "./fixtures_test.ts";

/** Explains the stage `mid` of `etl` by default. */
function explain(state: ReplicatedState, query: Partial<StageQuery>) {
  const all = { pipelineId: "etl", stageId: "mid", sidecarId: "", limit: 100, after: "" };
  return explainStage(state, { ...all, ...query });
}

function explained(state: ReplicatedState, query: Partial<StageQuery>): StageExplanation {
  const result = explain(state, query);
  assert.ok(result.ok);
  return result.found;
}

Deno.test("a stage with a target is explained", () => {
  const replica = new SidecarReplica();
  replica.registerSidecar("c", ["mid"], ["in", "source"]);
  replica.report("c", { unhealthyServices: new Set(["mid"]) });
  replica.registerSidecar("d", ["mid"]);
  replica.changeLease("expire_sidecar_lease", "d");
  replica.registerSidecar("e", ["mid", "sink"]);
  replica.registerSidecar("f", ["mid"]);
  replica.apply({ type: "deregister_sidecar", sidecarId: "f", drain: true });
  const mid = explained(replica.state, {});
  assert.deepEqual(mid.hosts, [
    { sidecarId: "b", hindrance: undefined },
    { sidecarId: "c", hindrance: "unhealthy" },
    { sidecarId: "d", hindrance: "lease_expired" },
    { sidecarId: "e", hindrance: "other_type" },
    { sidecarId: "f", hindrance: "draining" },
  ]);
  const remote = {
    reason: "remote",
    target: { type: "remote", sidecarId: "b", endpoint: "b:7000" },
  };
  const local = {
    reason: "local",
    target: { type: "local", endpoint: "127.0.0.1:9000" },
    text: "the local service is healthy",
  };
  const onlyHost = "the only sidecar that hosts the stage";
  assert.deepEqual(mid.explanations, [
    { sidecarId: "a", ...remote, text: onlyHost },
    { sidecarId: "b", ...local },
    { sidecarId: "c", ...remote, text: `the local service is unhealthy; ${onlyHost}` },
    { sidecarId: "d", ...local },
    { sidecarId: "f", ...local },
  ]);
  replica.registerSidecar("g", ["mid"]);
  assert.equal(
    explained(replica.state, { sidecarId: "a" }).explanations[0]?.text,
    "one of 2 sidecars that host the stage, chosen by rendezvous hashing",
  );
});

Deno.test("a stage that is omitted because the sidecar does not confirm assignments is explained", () => {
  const replica = new SidecarReplica();
  const query = { stageId: "in", sidecarId: "b" };
  const [omitted] = explained(replica.state, query).explanations;
  assert.deepEqual([omitted?.reason, omitted && "target" in omitted], ["omitted", false]);
  replica.report("b", { appliedVersions: new Map([["etl", 0]]) });
  assert.equal(explained(replica.state, query).explanations[0]?.reason, "remote");
});

Deno.test("a stage without a target is explained", () => {
  const replica = new SidecarReplica();
  const explanationOf = (query: Partial<StageQuery>) => {
    const { sidecarId, reason, text } = explained(replica.state, query).explanations[0]!;
    return `${sidecarId}: ${reason}, ${text}`;
  };
  const out = { stageId: "out", sidecarId: "a" };
  assert.deepEqual(explained(replica.state, out).hosts, []);
  assert.equal(
    explanationOf(out),
    "a: unhosted, no sidecar has a service with the name that the stage selects",
  );
  replica.changeLease("expire_sidecar_lease", "b");
  assert.equal(
    explanationOf({ sidecarId: "a" }),
    "a: unhosted, no sidecar with this service is available",
  );
  replica.registerSidecar("unrelated", ["mid", "sink"]);
  assert.equal(
    explanationOf({ sidecarId: "unrelated" }),
    "unrelated: not_assigned, none of its local services matches a stage of the pipeline",
  );
  replica.setEnabled(false);
  assert.equal(explanationOf({ sidecarId: "a" }), "a: disabled, the pipeline is not enabled");
  const all = explained(replica.state, {});
  assert.deepEqual([all.enabled, all.explanations], [false, []]);
});

Deno.test("unknown pipelines, stages and sidecars are refused", () => {
  const { state } = new SidecarReplica();
  const cases: readonly [Partial<StageQuery>, string][] = [
    [{ pipelineId: "unknown" }, 'pipeline "unknown" not found'],
    [{ stageId: "unknown" }, 'pipeline "etl" has no stage "unknown"'],
    [{ sidecarId: "unknown" }, 'no sidecar has the id "unknown"'],
  ];
  for (const [query, message] of cases) {
    assert.deepEqual(explain(state, query), { ok: false, code: "not_found", message });
  }
});

Deno.test("explanations are returned in pages", () => {
  const { state } = new SidecarReplica();
  const first = explained(state, { limit: 1 });
  assert.deepEqual([first.explanations.map(({ sidecarId }) => sidecarId), first.next], [
    ["a"],
    "a",
  ]);
  const second = explained(state, { limit: 1, after: first.next });
  assert.deepEqual([second.explanations.map(({ sidecarId }) => sidecarId), second.next], [
    ["b"],
    "",
  ]);
});
