import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  assertProperty,
  registration,
  serviceSpec,
  serviceStatus,
  string,
} from "../arbitraries_test.ts";
import { FULL_SPEC, plainService } from "../fixtures_test.ts";
import { createServiceRecord, HEALTHY, NO_OWNED_PARTITIONS } from "./service_record.ts";

const NEW = {
  registrationId: "reg-1",
  registeredAt: 5_000.25,
  health: HEALTHY,
  leaseExpired: false,
  drain: undefined,
  resumed: false,
  ownedPartitions: NO_OWNED_PARTITIONS,
  modifiedRevision: 1,
};

Deno.test("a record has the values it was created with, and a copy has the changed ones", async () => {
  const changes = fc.record(
    { health: serviceStatus.map(({ health }) => health), leaseExpired: fc.boolean() },
    { requiredKeys: [], noNullPrototype: true },
  );
  await assertProperty(
    fc.property(serviceSpec, registration, serviceStatus, changes, (spec, ids, status, change) => {
      const record = createServiceRecord(spec, { ...ids, ...status });
      const values = { ...spec, ...ids, ...status };
      assert.deepEqual(plainService(record), values);
      assert.deepEqual(plainService(record.with(change)), { ...values, ...change });
      assert.deepEqual(plainService(record), values);
      for (const [key, value] of spec.labels) assert.equal(record.labels.get(key), value);
    }),
  );
});

Deno.test("records are deeply equal if and only if their values are", async () => {
  const value = fc.constantFrom("", "a", "aa", "\u0001");
  const values = fc.record({ host: value, sidecarId: value, zone: value, version: value });
  const recordOf = ({ host, sidecarId, zone, version }: { [Name in string]: string }) =>
    createServiceRecord({
      ...FULL_SPEC,
      version: version!,
      sidecarId: sidecarId!,
      endpoint: { ...FULL_SPEC.endpoint, host: host! },
      labels: new Map([["zone", zone!]]),
    }, NEW);
  await assertProperty(fc.property(values, values, (one, other) => {
    const isSame = Object.entries(one).every(([name, value]) => ({ ...other })[name] === value);
    const [a, b] = [recordOf(one), recordOf(other)];
    if (isSame) assert.deepEqual(a, b);
    else assert.notDeepEqual(a, b);
  }));
});

Deno.test("the memory size of a record grows with its strings", async () => {
  await assertProperty(fc.property(string, (zone) => {
    const small = createServiceRecord(FULL_SPEC, NEW);
    const labels = new Map([["zone", zone], ["env", "prod"]]);
    const large = createServiceRecord({ ...FULL_SPEC, labels }, NEW);
    assert.ok(Math.abs(large.memoryBytes - small.memoryBytes - (zone.length - 1)) <= 3);
    const expired = small.with({ leaseExpired: true });
    assert.equal(expired.with({ leaseExpired: false }).memoryBytes, small.memoryBytes);
  }));
});
