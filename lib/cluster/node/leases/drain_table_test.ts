import assert from "node:assert/strict";
import type { Service } from "../../state/mod.ts";
import { Replica } from "../fixtures_test.ts";
import { DrainTable } from "./drain_table.ts";

function drainingService(timeout: number): Service {
  const replica = new Replica();
  const registrationId = replica.register("a");
  const drain = { type: "drain_service", reason: "", timeout } as const;
  return replica.apply({ ...drain, serviceId: "a", registrationId }).event!.service;
}

const FINISHED = [{ kind: "drained", serviceId: "a", registrationId: "reg-1" }];

Deno.test("a drain finishes after its timeout, and is returned again until it is deleted", () => {
  const drains = new DrainTable();
  drains.add(drainingService(5_000), 1_000);
  assert.deepEqual(drains.takeFinished(5_999), []);
  assert.deepEqual(drains.takeFinished(6_000), FINISHED);
  assert.deepEqual(drains.takeFinished(6_999), []);
  assert.deepEqual(drains.takeFinished(7_000), FINISHED);
  drains.delete("a");
  assert.deepEqual(drains.takeFinished(9_000), []);
});

Deno.test("a notification contains the time that is left", () => {
  const drains = new DrainTable();
  drains.add(drainingService(5_000), 1_000);
  assert.equal(drains.notify("a", 1_000), 5_000);
  assert.equal(drains.notify("a", 5_500), 500);
  assert.equal(drains.notify("a", 7_000), 0);
  assert.equal(drains.notify("missing", 7_000), 0);
});

Deno.test("a drain finishes when the service reports that it is idle, but not before its notification", () => {
  const drains = new DrainTable();
  drains.add(drainingService(5_000), 1_000);
  drains.onHeartbeat("a", 0);
  assert.deepEqual(drains.takeFinished(1_000), [], "not notified yet");
  drains.notify("a", 1_000);
  drains.onHeartbeat("a", undefined);
  drains.onHeartbeat("a", 3);
  assert.deepEqual(drains.takeFinished(1_000), []);
  drains.onHeartbeat("a", 0);
  drains.onHeartbeat("a", undefined);
  assert.deepEqual(drains.takeFinished(1_000), FINISHED);
});

Deno.test("services that do not drain are ignored", () => {
  const drains = new DrainTable();
  const replica = new Replica();
  replica.register("a");
  drains.add(replica.state.services.get("a")!, 0);
  drains.onHeartbeat("a", 0);
  assert.deepEqual(drains.takeFinished(1e9), []);
});
