// These hashes are in stored data and in the names of database objects, or must agree between nodes of two versions.

import assert from "node:assert/strict";
import { seededRng } from "../../lib/base/mod.ts";
import { hashAddress } from "../../lib/cluster/state/services/addresses.ts";
import { fitName } from "../../lib/databases/cutover/plan/sql.ts";
import { transientPrefixOf } from "../../lib/engine/buffer/key_window.ts";
import { LoadBalancer } from "../../lib/engine/services/load_balancer.ts";
import { idOf } from "../../lib/transforms/dedupe.ts";
import { hashOf, type Key, toKey } from "../../lib/transforms/lookup/lookup_key.ts";

const TEXTS: readonly string[] = ["", "orders", "Łódź 😀"];
const ENCODER = new TextEncoder();

function assertHashes(hash: (text: string) => unknown, expected: readonly unknown[]): void {
  assert.deepEqual(TEXTS.map(hash), expected);
}

Deno.test("the address of a service keeps its hash", () => {
  const specOf = (host: string) => ({
    serviceType: "sink",
    sidecarId: "",
    endpoint: { host, port: 80 },
  });
  assertHashes((host) => hashAddress(specOf(host) as never), [541534053, 822253143, 226052051]);
});

Deno.test("a long name of a cut-over keeps its suffix", () => {
  assertHashes((text) => fitName("n".repeat(64) + text).slice(-9), [
    "_0c065ec5",
    "_edf24fec",
    "_f83b3e61",
  ]);
});

Deno.test("transient keys keep their prefix", () => {
  assertHashes(transientPrefixOf, ["auto-811c9dc5-", "auto-325e96ec-", "auto-bd274d84-"]);
});

Deno.test("consistent_hash keeps the instance of a key", () => {
  const targets = Array.from(
    { length: 1_000 },
    (_, i) => ({ name: `ł${i}`, weight: 1, openCalls: 0 }),
  );
  const balancer = new LoadBalancer(seededRng(1));
  assertHashes((key) => balancer.choose("consistent_hash", targets, ENCODER.encode(key))?.name, [
    "ł50",
    "ł722",
    "ł695",
  ]);
});

Deno.test("dedupe keeps the id of a record", () => {
  const recordOf = (sourceId: string) => ({ sourceId, partition: 2, sequenceNumber: 7n });
  assertHashes((text) => idOf(recordOf(text) as never, ENCODER.encode(text)), [
    -932953625,
    1546404553,
    678201868,
  ]);
});

Deno.test("a key of a lookup keeps its hash", () => {
  assertHashes((text) => hashOf(toKey([JSON.stringify(text), "7"]) as Key), [
    2274783747,
    1581456008,
    1891309559,
  ]);
});
