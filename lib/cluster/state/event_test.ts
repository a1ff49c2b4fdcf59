import assert from "node:assert/strict";
import { filterEvent } from "./event.ts";
import { ALL_SERVICES, Replica } from "./fixtures_test.ts";
import type { ServiceFilter } from "./services/filter.ts";

const PROD: ServiceFilter = { labels: new Map([["env", "prod"]]), includeUnhealthy: true };
const prod = { labels: new Map([["env", "prod"]]) };
const test = { labels: new Map([["env", "test"]]) };

/** How a watcher sees a service that registers again with other labels. */
function watchedEvent(
  filter: ServiceFilter,
  before: typeof prod,
  after: typeof prod,
): string | undefined {
  const replica = new Replica();
  replica.register("a", before);
  const previous = replica.state.services.get("a");
  replica.register("a", after);
  const service = replica.state.services.get("a");
  assert.ok(service && previous);
  const change = filterEvent(filter, { kind: "modified", service, previous, revision: 2 });
  if (change === undefined) return undefined;
  assert.equal(change.revision, 2);
  return `${change.kind}, ${change.service === service ? "current" : "previous"}`;
}

Deno.test("a watcher sees services that start or stop matching as added or removed", () => {
  assert.equal(watchedEvent(PROD, prod, prod), "modified, current");
  assert.equal(watchedEvent(PROD, test, prod), "added, current");
  assert.equal(watchedEvent(PROD, prod, test), "removed, previous");
  assert.equal(watchedEvent(PROD, test, test), undefined);
});

Deno.test("a watcher sees the removal of a matching service", () => {
  const replica = new Replica();
  replica.register("a", test);
  const { event } = replica.apply({ type: "deregister", serviceId: "a", registrationId: "" });
  assert.ok(event);
  assert.equal(filterEvent(PROD, event), undefined);
  assert.deepEqual(filterEvent(ALL_SERVICES, event), {
    kind: "removed",
    service: event.service,
    revision: 2,
  });
});

Deno.test("a watcher sees unhealthy services, whatever its filter", () => {
  const replica = new Replica();
  const registrationId = replica.register("a");
  const { event } = replica.apply({ type: "expire_lease", serviceId: "a", registrationId });
  assert.ok(event);
  const healthyOnly = { ...ALL_SERVICES, includeUnhealthy: false };
  assert.equal(filterEvent(healthyOnly, event)?.kind, "health_changed");
});
