import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { DELIVERY_LIMITS, seededRng } from "../../base/mod.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { Channel } from "./channel.ts";
import type { ServiceConnection } from "./connection.ts";
import type { ServiceCallError } from "./service_call_error.ts";

const { requestWindowBytes: WINDOW, connectionsPerAddress, idleConnectionMs } = DELIVERY_LIMITS;

class FakeConnection implements ServiceConnection {
  isClosed = false;
  /** Sizes of all requests. */
  readonly requests: number[] = [];
  readonly #responders: (() => void)[] = [];

  call(_path: string, request: Buffer): Promise<Buffer> {
    this.requests.push(request.length);
    return new Promise((resolve) => this.#responders.push(() => resolve(request)));
  }

  respond(): void {
    for (const respond of this.#responders.splice(0)) respond();
  }

  close(): void {
    this.isClosed = true;
  }
}

function createChannel() {
  const time = new VirtualTime();
  const connections: FakeConnection[] = [];
  const channel = new Channel({ host: "sink", port: 1, useTls: false }, {
    clock: time,
    timers: time,
    rng: seededRng(1),
    limits: DELIVERY_LIMITS,
    connect: () => connections[connections.push(new FakeConnection()) - 1]!,
  });
  const openSession = () => {
    const call = channel.openSession(new AbortController().signal);
    return (bytes: number) => call("/method", Buffer.alloc(bytes));
  };
  const send = (bytes: number) => openSession()(bytes);
  const finish = (calls: readonly Promise<unknown>[]) => {
    for (const connection of connections) connection.respond();
    return Promise.all(calls);
  };
  const requests = () => connections.map(({ requests }) => requests);
  return { time, channel, connections, openSession, send, finish, requests };
}

Deno.test("calls share a connection until their requests fill its window", async () => {
  const { send, finish, requests } = createChannel();
  await finish([send(WINDOW - 1), send(1), send(2), send(3)]);
  await finish([send(4)]);
  assert.deepEqual(requests(), [[WINDOW - 1, 1, 4], [2, 3]]);
});

Deno.test("at the limit of connections, a call takes the least busy one", () => {
  const { send, requests } = createChannel();
  for (let i = 0; i < connectionsPerAddress; i++) void send(i === 2 ? WINDOW : 2 * WINDOW);
  void send(1);
  assert.equal(requests().length, connectionsPerAddress);
  assert.deepEqual(requests()[2], [WINDOW, 1]);
});

Deno.test("the calls of a session stay on their connection", async () => {
  const { openSession, send, finish, requests } = createChannel();
  const session = openSession();
  await finish([send(WINDOW), session(1)]);
  await finish([session(2)]);
  assert.deepEqual(requests(), [[WINDOW], [1, 2]]);
});

Deno.test("a session whose connection was closed does not go on with another one", async () => {
  const { channel, openSession, finish, requests } = createChannel();
  const session = openSession();
  const write = session(1);
  channel.close();
  await finish([write]);
  await assert.rejects(session(2), (error: ServiceCallError) => error.isUnavailable);
  assert.deepEqual(requests(), [[1]]);
});

Deno.test("an unused connection is closed, one with an open call is not", async () => {
  const { time, connections, send } = createChannel();
  const [, second] = [send(WINDOW), send(1)];
  connections[1]?.respond();
  await second;
  await time.advance(idleConnectionMs + 1);
  void send(2);
  assert.deepEqual(connections.map(({ isClosed }) => isClosed), [false, true, false]);
});
