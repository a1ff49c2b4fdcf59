import assert from "node:assert/strict";
import type { Socket } from "node:net";
import { PassThrough } from "node:stream";
import { settled, VirtualTime } from "../../../tests/support/virtual_time.ts";
import { TLS_LIMITS } from "../mod.ts";
import { HandshakeThrottle } from "./handshake_throttle.ts";
import { PendingHandshake } from "./pending_handshake.ts";

const RECORD = [22, 3, 1, 0, 2, 7, 8];

function accept() {
  const [time, socket] = [new VirtualTime(), new PassThrough()];
  const events: string[] = [];
  const startTls = () => events.push(`TLS reads ${[...socket.read()]}`);
  const handshake = new PendingHandshake(socket as unknown as Socket, startTls, {
    timers: time,
    throttle: new HandshakeThrottle({ clock: time, timers: time }),
    onFailure: (reason) => events.push(reason),
  });
  const send = (bytes: ArrayLike<number>) => {
    socket.write(Uint8Array.from(bytes));
    return settled().then(settled);
  };
  return { time, socket, events, handshake, send };
}

Deno.test("TLS starts with the whole first record, however it is split", async () => {
  const { time, events, handshake, send } = accept();
  for (const byte of RECORD) await send([byte]);
  handshake.succeed();
  await time.advance(TLS_LIMITS.handshakeMs);
  assert.deepEqual(events, [`TLS reads ${RECORD}`]);
});

Deno.test("garbage is rejected without TLS", async () => {
  const { socket, events, send } = accept();
  await send([71]);
  assert.deepEqual([events, socket.destroyed], [["the client does not use TLS"], true]);
});

Deno.test("a handshake times out before and after the start of TLS", async () => {
  for (const bytes of [RECORD.slice(0, -1), RECORD]) {
    const { time, socket, events, send } = accept();
    await send(bytes);
    await time.advance(TLS_LIMITS.handshakeMs - 1);
    assert.ok(!socket.destroyed);
    await time.advance(1);
    assert.deepEqual([events.at(-1), socket.destroyed], ["no handshake within 5000 ms", true]);
  }
});

Deno.test("the bytes before a handshake are limited", async () => {
  const { socket, events, send } = accept();
  await send([22, 3, 1, 255, 255]);
  await send(new Uint8Array(TLS_LIMITS.helloBytes - 5));
  assert.ok(!socket.destroyed);
  await send([0]);
  assert.deepEqual([events, socket.destroyed], [["no handshake within 32768 bytes"], true]);
});
