import assert from "node:assert/strict";
import { pipelineOf } from "../../../../tests/support/pipelines.ts";
import type { Command } from "../command.ts";
import { restore, spec } from "../fixtures_test.ts";
import { ReplicatedState } from "../state.ts";
import type { ServiceSpec } from "./service.ts";

function at(host: string, port = 9000): Partial<ServiceSpec> {
  return { endpoint: { host, port, useTls: false } };
}

/** Whether `newer` displaces `older`, also after a snapshot. */
function displaces(
  older: Partial<ServiceSpec>,
  newer: Partial<ServiceSpec>,
  ...more: Command[]
): boolean {
  const state = new ReplicatedState();
  const commands: Command[] = [
    { type: "register", service: spec("older", { name: "billing", ...older }) },
    { type: "register", service: spec("newer", { name: "mailer", ...newer }) },
    ...more,
  ];
  commands.forEach((command, i) => state.apply({ at: 0, command }, i + 9));
  const [first, second] = [state, restore(state)].map(({ services, pipelines }) => {
    assert.deepEqual(services.addresses.findDisplaced(services.get("older")!, pipelines), []);
    return services.addresses.findDisplaced(services.get("newer")!, pipelines).length > 0;
  });
  assert.equal(first, second);
  return first!;
}

Deno.test("a service displaces an older one at its address, however that is spelled", () => {
  assert.ok(displaces({}, {}));
  assert.ok(displaces({}, { serviceType: "sink", name: "billing" }));
  assert.ok(displaces({}, { name: "billing", version: "2" }));
  assert.ok(displaces({}, { name: "billing", groupId: "other" }));
  assert.ok(displaces(at("Pod.Example"), at("pod.example")));
  assert.ok(displaces(at("localhost"), at("127.0.0.1")));
  assert.ok(displaces(at("[fd00::1]"), at("fd00::1")));
  assert.ok(displaces({ sidecarId: "a" }, { sidecarId: "b" }));
});

Deno.test("other addresses, sources, lookups and the services of a sidecar are not displaced", () => {
  assert.ok(!displaces({}, at("10.0.0.1", 9001)));
  assert.ok(!displaces({}, at("10.0.0.2")));
  assert.ok(!displaces({ serviceType: "source" }, {}));
  assert.ok(!displaces({}, { serviceType: "source" }));
  assert.ok(!displaces({ serviceType: "lookup" }, { serviceType: "lookup" }));
  assert.ok(!displaces({ sidecarId: "a" }, { sidecarId: "a" }));
  const local = at("localhost");
  assert.ok(!displaces({ ...local, sidecarId: "a" }, { ...local, sidecarId: "b" }));
  assert.ok(
    !displaces({}, {}, { type: "expire_lease", serviceId: "older", registrationId: "reg-9" }),
  );
});

Deno.test("replicas share an address, unless a pipeline selects among them", () => {
  const replica = { name: "billing", labels: new Map([["tenant", "b"]]) };
  const plain = pipelineOf("p", [["shop", "billing"]]);
  const stages = plain.stages.map((stage) => {
    return { ...stage, selector: { ...stage.selector, labels: new Map([["tenant", "a"]]) } };
  });
  assert.ok(!displaces({}, replica));
  assert.ok(!displaces({}, replica, { type: "create_pipeline", spec: plain }));
  assert.ok(displaces({}, replica, { type: "create_pipeline", spec: { ...plain, stages } }));
});
