// A node that is killed repeatedly during writes keeps every acknowledged registration.

import assert from "node:assert/strict";
import { integerBetween, type Rng, seededRng } from "../../lib/base/mod.ts";
import type { RegisteredService__Output } from "../../proto/gen/conveyor_etl/registry/RegisteredService.ts";
import type { RegisterRequest } from "../../proto/gen/conveyor_etl/registry/RegisterRequest.ts";
import { PROTOS, TestNode, withTempDir } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { setTimeout as sleep } from "node:timers/promises";

const ROUNDS = 20;
const REGISTRATIONS = 2_000;
const CONCURRENT_CALLS = 128;

/** Derives all fields from the id, so that mixed-up registrations are detected. */
function requestOf(id: string): RegisterRequest {
  const number = Number(id.replaceAll(/\D/g, ""));
  const base = registerRequest(id);
  return {
    ...base,
    identity: { ...base.identity, version: `1.0.${number}` },
    endpoint: { host: `host-${id}`, port: 1 + number % 65_535, use_tls: false },
    metadata: { ...base.metadata, labels: { id, padding: "x".repeat(number % 1_000) } },
    heartbeat_interval: { seconds: 600 },
  };
}

function assertIntact(service: RegisteredService__Output): string {
  const id = service.identity?.service_id ?? "";
  const { identity, endpoint, metadata } = requestOf(id);
  assert.deepEqual(service.identity, identity);
  assert.deepEqual(service.endpoint, endpoint);
  assert.deepEqual(service.metadata, metadata);
  return id;
}

type Acknowledged = Map<string, { readonly registrationId: string }>;

/** Registers all ids until the node dies. Returns the number of calls without a response. */
async function registerAll(
  node: TestNode,
  ids: readonly string[],
  acknowledged: Acknowledged,
  onResponse: (count: number) => void,
): Promise<number> {
  const remaining = [...ids];
  let responses = 0;
  let unanswered = 0;
  const caller = async () => {
    for (let id = remaining.shift(); id !== undefined; id = remaining.shift()) {
      try {
        const { registration_id, success } = await node.register(requestOf(id));
        assert.ok(success);
        acknowledged.set(id, { registrationId: registration_id });
        onResponse(++responses);
      } catch (error) {
        if (error instanceof assert.AssertionError) throw error;
        unanswered++;
        return;
      }
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_CALLS }, caller));
  return unanswered;
}

/** Starts a node and kills it during writes. Returns the number of calls without a response. */
async function crashRound(
  dataDir: string,
  round: number,
  rng: Rng,
  acknowledged: Acknowledged,
): Promise<number> {
  const node = await TestNode.start({ dataDir });
  await verify(node, acknowledged);
  const ids = Array.from({ length: REGISTRATIONS }, (_, i) => `${round}-${i}`);
  const after = integerBetween(rng, 1, REGISTRATIONS);
  // Also kills the node between the write of a batch and its acknowledgements.
  const delay = rng.next() * 5;
  let crashed: Promise<void> | undefined;
  const unanswered = await registerAll(node, ids, acknowledged, (count) => {
    if (count < after || crashed !== undefined) return;
    crashed = sleep(delay).then(() => node.crash());
  });
  await (crashed ?? node.crash());
  return unanswered;
}

async function verify(node: TestNode, acknowledged: Acknowledged): Promise<void> {
  const { services } = await node.list();
  const listed = new Set(services.map(assertIntact));
  assert.equal(listed.size, services.length, "a service is listed twice");
  const lost = [...acknowledged.keys()].filter((id) => !listed.has(id));
  assert.deepEqual(lost, [], `${lost.length} acknowledged registrations are lost`);
}

async function verifyRegistrationIds(node: TestNode, acknowledged: Acknowledged): Promise<void> {
  const stream = node.bidi(PROTOS.registry.Heartbeat);
  for (const [service_id, { registrationId: registration_id }] of acknowledged) {
    stream.stream.write({ service_id, registration_id });
  }
  const answers = await stream.first(acknowledged.size);
  assert.ok(answers.every((answer) => answer.acknowledged));
  stream.stream.cancel();
}

Deno.test(`no acknowledged registration is lost in ${ROUNDS} crashes`, () =>
  withTempDir(async (dataDir) => {
    const rng = seededRng(1);
    const acknowledged: Acknowledged = new Map();
    let interruptingCrashes = 0;
    for (let round = 0; round < ROUNDS; round++) {
      const unanswered = await crashRound(dataDir, round, rng, acknowledged);
      if (unanswered > 0) interruptingCrashes++;
    }
    const node = await TestNode.start({ dataDir });
    await verify(node, acknowledged);
    await verifyRegistrationIds(node, acknowledged);
    await node.stop();
    assert.ok(interruptingCrashes >= ROUNDS / 2, `only ${interruptingCrashes} crashes hit a call`);
    assert.ok(acknowledged.size >= REGISTRATIONS, `only ${acknowledged.size} registrations`);
  }));
