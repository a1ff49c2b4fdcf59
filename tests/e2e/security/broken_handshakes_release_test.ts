// Thousands of TLS handshakes that are broken off, on every port: the node closes their connections,
// keeps no memory for them and serves other clients. TEST_HANDSHAKES sets their number.

import assert from "node:assert/strict";
import { usageOf } from "../../../scripts/bench/support/usage.ts";
import { logMeasurement } from "../../cluster/load/report.ts";
import { floodPorts } from "../../support/network/handshake_flood.ts";
import { PROTOS } from "../../support/nodes.ts";
import { withSecureNode } from "../../support/secure_node.ts";

const HANDSHAKES = Number(Deno.env.get("TEST_HANDSHAKES") ?? 60_000);
/** Uncollected garbage takes about 60 MB. */
const MAX_GROWTH_BYTES = 150 * 1024 * 1024;

Deno.test("handshakes that are broken off cost the node no memory", () =>
  withSecureNode(async (node) => {
    const { residentBytes } = usageOf(node.process.pid);
    await floodPorts(await node.ports(), HANDSHAKES);
    const growth = usageOf(node.process.pid).residentBytes - residentBytes;
    logMeasurement(`memory has grown by ${Math.round(growth / 1e6)} MB`);
    assert.ok(!(growth > MAX_GROWTH_BYTES), `memory has grown by ${growth} bytes`);
    await node.call(PROTOS.registry.ListServices, {});
  }));
