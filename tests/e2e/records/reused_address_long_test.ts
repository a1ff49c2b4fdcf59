// A service gets the address of one that was killed, and is still registered.

import assert from "node:assert/strict";
import { PROTOS, type TestNode, testsWithSharedNode } from "../../support/nodes.ts";
import { recordsOf, SourceStream } from "../../support/source_stream.ts";
import { until, withTimeout } from "../../support/until.ts";
import { createPipeline } from "../../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../../support/user_services.ts";

const GET_CAPACITY = "/conveyor_etl.sink.SinkService/GetCapacity";

const test = testsWithSharedNode();

async function startSink(port = 0) {
  const received: string[] = [];
  const service = await UserService.sink(collectPayloads((it) => void received.push(...it)), port);
  return Object.assign(service, { received });
}

function register(node: TestNode, name: string, service: UserService) {
  return node.registerApart(describe(name, service));
}

function describe(name: string, { port }: UserService) {
  return {
    identity: { service_id: `${name}-1`, service_type: "SERVICE_TYPE_SINK", name },
    endpoint: { host: "127.0.0.1", port },
    heartbeat_interval: { seconds: 600 },
  } as const;
}

/** Pushes 20 records to a new pipeline for the sink. */
async function pushFor(node: TestNode, name: string): Promise<void> {
  await createPipeline(node, { id: name, edges: [[`for-${name}`, name]], services: {} });
  await push(node, name, 1);
}

async function push(node: TestNode, name: string, first: number): Promise<void> {
  const stream = new SourceStream(node);
  stream.send({
    records: recordsOf(`for-${name}`, [first, first + 19], () => new TextEncoder().encode(name)),
  });
  await stream.end();
}

function whenShown(node: TestNode, name: string, reason: RegExp): Promise<string> {
  return until(`${name} shows ${reason}`, async () => {
    const { http } = await node.process.event("serving");
    const response = await fetch(`http://${http}/api/pipelines/${name}`);
    const text = await response.text();
    return reason.test(text) ? text : undefined;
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
  await whenShown(node, "billing", /no healthy service/);
  using next = await startSink();
  await register(node, "billing", next);
  await until("billing has its records", () => next.received.length === 20 || undefined);
  assert.deepEqual(mailer.received, []);
});

test("a process with two services gets the records of both", async (node) => {
  using process = await startSink();
  for (const name of ["first", "second"]) await node.register(describe(name, process));
  for (const name of ["first", "second"]) await pushFor(node, name);
  await until("both have their records", () => process.received.length === 40 || undefined);
});

test("a process at an address that was closed has time to register", async (node) => {
  const archive = await startSink();
  await register(node, "archive", archive);
  archive.crash();
  await pushFor(node, "archive");
  await whenShown(node, "archive", /UNAVAILABLE/);
  const called = Promise.withResolvers<void>();
  const probed = await UserService.raw(GET_CAPACITY, (request) => {
    called.resolve();
    return request;
  }, archive.port);
  await called.promise;
  probed.crash();
  using printer = await startSink(archive.port);
  await register(node, "printer", printer);
  await whenShown(node, "archive", /no healthy service/);
  assert.deepEqual(printer.received, []);
});

test("a process at the address of a service that was killed while idle has time to register", async (node) => {
  const ledger = await startSink();
  await register(node, "ledger", ledger);
  await pushFor(node, "ledger");
  await whenShown(node, "ledger", /"delivered":\s*20/);
  ledger.crash();
  const called = Promise.withResolvers<void>();
  using _probed = await UserService.raw(GET_CAPACITY, (request) => {
    called.resolve();
    return request;
  }, ledger.port);
  await push(node, "ledger", 21);
  await withTimeout("the node probes the address", called.promise);
  // A call with records would have failed with UNIMPLEMENTED.
  const { error } = await until(
    "the stage logs its first failure",
    () => node.process.log.find(({ pipeline }) => pipeline === "ledger"),
  );
  assert.match(String(error), /^UNAVAILABLE/);
});

test("records that a process has taken before it registered are reported", async (node) => {
  using scanner = await startSink();
  await register(node, "invoices", scanner);
  await pushFor(node, "invoices");
  await until("the records have arrived", () => scanner.received.length === 20 || undefined);
  await register(node, "scanner", scanner);
  await whenShown(node, "invoices", /20 records for service invoices-1 may have reached scanner-1/);
  await node.process.event(/may have reached scanner-1/);
});
