// `deno task call`, a command line client for every method.

import assert from "node:assert/strict";
import { type CommandResult, runDeno, withNode } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";

function call(...args: string[]): Promise<CommandResult> {
  return runDeno(["task", "--quiet", "call", ...args]);
}

Deno.test("finds a method by any form of its name and prints the response as JSON", () =>
  withNode(async (node) => {
    const server = `--server=${node.address}`;
    const request = JSON.stringify(registerRequest("a"));
    const { code, stdout } = await call("ServiceRegistry/Register", request, server);
    assert.equal(code, 0);
    assert.equal(JSON.parse(stdout).success, true);
    for (const name of ["ListServices", "conveyor_etl.registry.ServiceRegistry/listservices"]) {
      const { stdout } = await call(name, '{"type_filter":"SERVICE_TYPE_TRANSFORM"}', server);
      const [service] = JSON.parse(stdout).services;
      assert.equal(service.identity.service_id, "a");
      assert.deepEqual(Object.keys(service).slice(0, 3), ["identity", "endpoint", "metadata"]);
    }
  }));

Deno.test("prints one response per line, and sends several requests to a client stream", () =>
  withNode(async (node) => {
    const { registration_id } = await node.register(registerRequest("a"));
    const server = `--server=${node.address}`;
    // Two seconds can be too short on a slow machine.
    for (const timeout of [2, 60]) {
      const flags = [server, `--timeout=${timeout}`];
      const watched = await call("WatchServices", '{"bookmarks":true}', ...flags);
      assert.deepEqual([watched.code, watched.stderr.slice(0, 18)], [1, "DEADLINE_EXCEEDED:"]);
      const events = watched.stdout.trim().split("\n");
      if (timeout === 2 && events.length < 2) continue;
      assert.deepEqual(
        events.map((line) => JSON.parse(line).event_type),
        ["EVENT_TYPE_ADDED", "EVENT_TYPE_BOOKMARK"],
      );
      break;
    }

    const heartbeats = [{ service_id: "a", registration_id }, { service_id: "b" }]
      .map((heartbeat) => JSON.stringify(heartbeat));
    const { code, stdout, stderr } = await call("ServiceRegistry/Heartbeat", ...heartbeats, server);
    assert.equal(code, 0, stderr);
    assert.deepEqual(
      stdout.trim().split("\n").map((line) => JSON.parse(line).acknowledged),
      [true, false],
    );
  }));

Deno.test("a failed call prints its status and exits with code 1", () =>
  withNode(async (node) => {
    const server = `--server=${node.address}`;
    const failed = await call("Deregister", '{"service_id":"none"}', server);
    assert.deepEqual([failed.code, failed.stdout], [1, ""]);
    assert.equal(failed.stderr, 'NOT_FOUND: no service has the id "none"\n');
    const refused = await call("ListServices", server, "--metadata=x-conveyor-read=sometimes");
    assert.equal(refused.code, 1);
    assert.match(refused.stderr, /^INVALID_ARGUMENT: metadata x-conveyor-read/);
    assert.equal((await call("ListServices", "--server=127.0.0.1:1")).code, 1);
  }));

Deno.test("an invalid command line prints the reason and exits with code 2", async () => {
  const cases: [args: string[], message: RegExp][] = [
    [["Heartbeat"], /ServiceRegistry\/Heartbeat .*\n.*SidecarCoordinator\/Heartbeat/],
    [["Regster"], /unknown method; did you mean ServiceRegistry\/Register\?/],
    [["ListServices", "{}", "{}"], /takes one request/],
    [["ListServices", "{"], /invalid JSON/],
    [["ListServices", '{"label":{}}'], /label: unknown field; .*label_selector/],
    [["ListServices", '{"type_filter":"SOURCE"}'], /SERVICE_TYPE_SOURCE/],
    [["ListServices", '{"include_unhealthy":1}'], /include_unhealthy: must be a bool/],
    [["ListServices", "--server=nowhere"], /HOST:PORT/],
    [["ListServices", "--fast"], /--fast: unknown flag/],
  ];
  for (const [args, message] of cases) {
    const { code, stdout, stderr } = await call(...args);
    assert.deepEqual([code, stdout], [2, ""], `${args}: ${stderr}`);
    assert.match(stderr, message);
    assert.ok(!stderr.includes("    at "), stderr);
  }
});

Deno.test("prints its usage and all methods without arguments", async () => {
  const { code, stdout } = await call();
  assert.equal(code, 0);
  for (const text of ["call METHOD [JSON]", "ServiceRegistry/WatchServices", "--server"]) {
    assert.ok(stdout.includes(text), text);
  }
});
