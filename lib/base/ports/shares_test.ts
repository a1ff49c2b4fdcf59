import assert from "node:assert/strict";
import { allowedBacklog, allowedConnections } from "./shares.ts";

Deno.test("one port can have most of the descriptors, and the others keep a share", () => {
  assert.equal(allowedConnections(1_024, [0, 0]), 640);
  assert.equal(allowedConnections(1_024, [640, 0]), 64);
  assert.equal(allowedConnections(1_024, [300, 2]), 404);
  assert.equal(allowedBacklog(1_024), 64);
});

Deno.test("full ports leave the reserve free", () => {
  for (const descriptors of [128, 256, 1_024, 4_096, 65_536]) {
    const first = allowedConnections(descriptors, [0, 0]);
    const second = allowedConnections(descriptors, [first, 0]);
    const third = allowedConnections(descriptors, [first, second]);
    assert.ok(descriptors - first - second - third >= 96, String(descriptors));
  }
});

Deno.test("16,384 descriptors are enough for the default limits of all ports", () => {
  assert.ok(allowedConnections(16_384, [2_000, 1_064]) >= 10_000);
  assert.equal(allowedBacklog(16_384), 511);
});
