// A closed gRPC connection leaves nothing behind.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import http2 from "node:http2";
import { connect, type Socket } from "node:net";
import { DELIVERY_LIMITS } from "../../lib/base/mod.ts";
import { systemTimers } from "../../lib/base/system.ts";
import { checkHealth } from "../../lib/app/cli/health_probe.ts";
import { GrpcConnection } from "../../lib/engine/services/grpc_connection.ts";
import { eventually } from "../support/eventually.ts";
import { untilFreed } from "../support/garbage.ts";
import { withGrpcServer } from "../support/grpc_server.ts";
import { UserService } from "../support/user_services.ts";

const HOST = "127.0.0.1";

function open(port: number): Socket {
  return connect(port, HOST).on("error", () => {}).resume();
}

const VISITS: Record<string, (port: number) => Promise<unknown>> = {
  "a TCP check": (port) => new Promise((resolve) => open(port).end().on("close", resolve)),
  "garbage": (port) =>
    new Promise((resolve) => open(port).on("close", resolve).write("GET / HTTP/1.1\r\n")),
  "a call": async (port) => {
    const session = http2.connect(`http://${HOST}:${port}`);
    await once(session.request().end().resume(), "end");
    session.close();
  },
  "the health command": async (port) => {
    const address = { host: HOST, port, hostPort: `${HOST}:${port}` };
    assert.equal(await checkHealth(address, systemTimers), undefined);
  },
};

for (const [name, visit] of Object.entries(VISITS)) {
  Deno.test(`the socket and the session of ${name} are freed`, () =>
    withGrpcServer(async ({ server }) => {
      const sockets: WeakRef<Socket>[] = [];
      const sessions: WeakRef<object>[] = [];
      const observe = (message: unknown) => {
        const { socket } = message as { socket: Socket };
        const key = Object.getOwnPropertySymbols(socket)
          .find((it) => it.description === "kBoundSession");
        sockets.push(new WeakRef(socket));
        sessions.push(new WeakRef(Reflect.get(socket, key!)));
      };
      subscribe("net.server.socket", observe);
      try {
        for (let i = 0; i < 20; i++) await visit(server.port);
      } finally {
        unsubscribe("net.server.socket", observe);
      }
      assert.equal(sockets.length, 20);
      await untilFreed("the sockets", sockets);
      await untilFreed("the sessions", sessions);
    }));
}

Deno.test("closed connections to a service are freed", async () => {
  using service = await UserService.raw("/test.Echo/Echo", (request) => request);
  const sessions: WeakRef<object>[] = [];
  const { connect } = http2;
  http2.connect = ((...args: Parameters<typeof connect>) => {
    const session = connect(...args);
    sessions.push(new WeakRef(session));
    return session;
  }) as typeof connect;
  const visit = async () => {
    const connection = new GrpcConnection(service.endpoint, { limits: DELIVERY_LIMITS });
    await connection.call("/test.Echo/Echo", Buffer.alloc(1), new AbortController().signal, []);
    connection.close();
  };
  try {
    for (let i = 0; i < 20; i++) await visit();
  } finally {
    http2.connect = connect;
  }
  assert.equal(sessions.length, 20);
  await untilFreed("the sessions", sessions);
});

Deno.test("a silent client does not delay a stop", () =>
  withGrpcServer(async ({ server }) => {
    const client = open(server.port);
    await eventually("the client is connected", () => server.counts.connections === 1);
    const stopped = server.stop(3_600_000);
    await eventually("the client is disconnected", () => client.destroyed);
    await stopped;
  }));
