import assert from "node:assert/strict";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { ConveyorError, nodeId } from "../../../base/mod.ts";
import { VersionGate } from "./version_gate.ts";

function createGate(featureVersion: number, catchUp = () => Promise.resolve()) {
  const state = { featureVersion };
  const time = new VirtualTime();
  const warnings: string[] = [];
  const logger = { warn: (message: string) => void warnings.push(message) };
  const findOldMembers = () => Promise.resolve([nodeId(3)]);
  const gate = new VersionGate({
    applier: { state },
    timers: time,
    logger,
    catchUp,
    findOldMembers,
  });
  return { state, time, warnings, gate };
}

Deno.test("a caller waits until the version is raised, and nothing is reported", async () => {
  const { state, time, warnings, gate } = createGate(1);
  const passed = gate.pass();
  await time.advance(4_000);
  assert.deepEqual([gate.isOpen, gate.problems], [false, []]);
  state.featureVersion = 8;
  gate.onOpened();
  await passed;
  assert.deepEqual(warnings, []);
});

Deno.test("a gate that stays closed refuses with the steps of the upgrade, and warns once", async () => {
  const { state, time, warnings, gate } = createGate(7);
  const refusal = {
    code: "unavailable",
    message: /version 7, and node 3 must be upgraded: stop all nodes.*upgrade to 0\.8\.0 first/,
  };
  const refused = [assert.rejects(gate.pass(), refusal), assert.rejects(gate.pass(), refusal)];
  await time.advance(10_000);
  await Promise.all(refused);
  assert.equal(warnings.length, 1);
  assert.deepEqual(gate.problems.map(({ code }) => code), ["upgrade_incomplete"]);
  state.featureVersion = 8;
  assert.deepEqual(gate.problems, []);
});

Deno.test("a node without a leader does not blame an old release", async () => {
  const noLeader = new ConveyorError("unavailable", "the cluster has no leader");
  const { gate } = createGate(1, () => Promise.reject(noLeader));
  await assert.rejects(gate.pass(), noLeader);
  assert.deepEqual(gate.problems, []);
});
