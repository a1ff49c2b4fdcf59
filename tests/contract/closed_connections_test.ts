// What a connection to the gRPC port leaves behind. Deno frees neither sockets nor HTTP/2 sessions by itself.

import "../../lib/cluster/transport/tcp/patch_socket_close.ts";
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import http2 from "node:http2";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { DELIVERY_LIMITS, GRPC_LIMITS, HTTP2_PREFACE } from "../../lib/base/mod.ts";
import { checkHealth } from "../../lib/app/cli/health_probe.ts";
import { SessionStarter } from "../../lib/api/grpc/rpc/server/session_starter.ts";
import { GrpcConnection } from "../../lib/engine/services/grpc_connection.ts";
import { eventually } from "../support/eventually.ts";
import { untilFreed } from "../support/garbage.ts";
import { UserService } from "../support/user_services.ts";
import { VirtualTime } from "../support/virtual_time.ts";

const HOST = "127.0.0.1";

class TestServer {
  readonly time = new VirtualTime();
  readonly sockets: WeakRef<Socket>[] = [];
  readonly sessions: WeakRef<object>[] = [];
  sessionCount = 0;
  isServing = true;
  readonly #http2 = http2.createServer((_, response) => response.end())
    .on("session", (session) => {
      this.sessionCount++;
      this.sessions.push(new WeakRef(session));
    });
  readonly starter = new SessionStarter({
    timers: this.time,
    startSession: (socket) => this.#http2.emit("connection", socket),
    isServing: () => this.isServing,
  });
  readonly #server = createServer((socket) => {
    this.sockets.push(new WeakRef(socket));
    this.starter.accept(socket);
  });

  static async start(): Promise<TestServer> {
    const server = new TestServer();
    await once(server.#server.listen(0, HOST), "listening");
    return server;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Returns both ends of a new connection. */
  async connect(): Promise<readonly [client: Socket, accepted: Socket]> {
    const client = connect(this.port, HOST).on("error", () => {}).resume();
    const [accepted] = await once(this.#server, "connection");
    return [client, accepted];
  }

  [Symbol.dispose](): void {
    this.#server.close();
  }
}

Deno.test("TCP checks and garbage get no session, and their sockets are freed", async () => {
  using server = await TestServer.start();
  for (let i = 0; i < 20; i++) {
    const [client] = await server.connect();
    if (i % 2 === 0) client.end();
    else client.write("GET / HTTP/1.1\r\n");
  }
  await untilFreed("the sockets", server.sockets);
  assert.equal(server.sessionCount, 0);
});

Deno.test("a closed session and its socket are freed", async () => {
  using server = await TestServer.start();
  for (let i = 0; i < 20; i++) {
    const session = http2.connect(`http://${HOST}:${server.port}`);
    await once(session.request().end().resume(), "end");
    session.close();
  }
  await untilFreed("the sockets", server.sockets);
  await untilFreed("the sessions", server.sessions);
});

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

Deno.test("the health command gets no session while the node is serving", async () => {
  using server = await TestServer.start();
  const { port, time } = server;
  const check = () => checkHealth({ host: HOST, port, hostPort: `${HOST}:${port}` }, time);
  assert.deepEqual([await check(), server.sessionCount], [undefined, 0]);
  server.isServing = false;
  assert.deepEqual([await check(), server.sessionCount], ["not serving", 1]);
});

Deno.test("a preface can arrive in parts, within its time limit", async () => {
  using server = await TestServer.start();
  const [[slow, served], [, silent]] = [await server.connect(), await server.connect()];
  slow.write(HTTP2_PREFACE.subarray(0, -1));
  await once(served, "data");
  await server.time.advance(GRPC_LIMITS.prefaceMs - 1);
  slow.write(HTTP2_PREFACE.subarray(-1));
  await eventually("the session has started", () => server.sessionCount === 1);
  await server.time.advance(1);
  assert.deepEqual([served.destroyed, silent.destroyed], [false, true]);
  slow.destroy();
});

Deno.test("a silent client does not delay a stop", async () => {
  using server = await TestServer.start();
  const [, accepted] = await server.connect();
  server.starter.close();
  assert.ok(accepted.destroyed);
});
