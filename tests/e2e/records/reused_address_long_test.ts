// A service gets the address of one that was killed, and is still registered.

import assert from "node:assert/strict";
import { PROTOS, type TestNode, testsWithSharedNode } from "../../support/nodes.ts";
import { recordsOf, SourceStream } from "../../support/source_stream.ts";
import { until } from "../../support/until.ts";
import { createPipeline } from "../../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../../support/user_services.ts";

const test = testsWithSharedNode();

async function startSink(port = 0) {
  const received: string[] = [];
  const service = await UserService.sink(collectPayloads((it) => void received.push(...it)), port);
  return Object.assign(service, { received });
}

function register(node: TestNode, name: string, { port }: UserService, seconds = 600) {
  return node.register({
    identity: { service_id: `${name}-1`, service_type: "SERVICE_TYPE_SINK", name },
    endpoint: { host: "127.0.0.1", port },
    heartbeat_interval: { seconds },
  });
}

/** Pushes 20 records to a new pipeline for the sink. */
async function pushFor(node: TestNode, name: string): Promise<void> {
  await createPipeline(node, { id: name, edges: [[`for-${name}`, name]], services: {} });
  const stream = new SourceStream(node);
  stream.send({ records: recordsOf(`for-${name}`, [1, 20], () => new TextEncoder().encode(name)) });
  await stream.end();
}

function whenBlocked(node: TestNode, name: string, reason: RegExp): Promise<boolean> {
  return until(`${name} is blocked: ${reason}`, async () => {
    const { http } = await node.process.event("serving");
    const response = await fetch(`http://${http}/api/pipelines/${name}`);
    return reason.test(await response.text()) || undefined;
  });
}

test("records wait for their service when another one has registered at its address", async (node) => {
  const billing = await startSink();
  await register(node, "billing", billing);
  billing.crash();
  using mailer = await startSink(billing.port);
  await register(node, "mailer", mailer);
  const { services } = await node.call(PROTOS.registry.ListServices, {});
  assert.deepEqual(services.map(({ identity }) => identity?.name), ["mailer"]);
  await pushFor(node, "billing");
  await whenBlocked(node, "billing", /no healthy service/);
  using next = await startSink();
  await register(node, "billing", next);
  await until("billing has its records", () => next.received.length === 20 || undefined);
  assert.deepEqual(mailer.received, []);
});

test("a process at an address that was closed has time to register", async (node) => {
  const archive = await startSink();
  await register(node, "archive", archive);
  archive.crash();
  await pushFor(node, "archive");
  await whenBlocked(node, "archive", /UNAVAILABLE/);
  const called = Promise.withResolvers<void>();
  const probed = await UserService.raw("/conveyor_etl.sink.SinkService/GetCapacity", (request) => {
    called.resolve();
    return request;
  }, archive.port);
  await called.promise;
  probed.crash();
  using printer = await startSink(archive.port);
  await register(node, "printer", printer);
  await whenBlocked(node, "archive", /no healthy service/);
  assert.deepEqual(printer.received, []);
});

test("records that a process has taken before it registered are reported", async (node) => {
  using scanner = await startSink();
  await register(node, "invoices", scanner);
  await pushFor(node, "invoices");
  await until("the records have arrived", () => scanner.received.length === 20 || undefined);
  await register(node, "invoices", scanner, 1);
  await register(node, "scanner", scanner);
  const { service, receiver, records } = await node.process.event(/may have reached another/);
  assert.deepEqual([service, receiver, records], ["invoices-1", "scanner-1", 20]);
});
