import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { systemTimers } from "../system.ts";
import { readInTurns } from "./patch_udp_turns.ts";

Deno.test("a socket that is closed during its pause is not read again", async () => {
  const socket = createSocket("udp4");
  const handle = Object.getOwnPropertySymbols(socket)
    .map((key) => Reflect.get(socket, key)?.handle).find(Boolean);
  let startCount = 0;
  // The real method would hang the test.
  handle.recvStart = () => startCount++;
  readInTurns(socket, { ...systemTimers, afterIo: (resume) => resume() }, 1);
  socket.emit("message");
  await once(socket.close(), "close");
  assert.equal(startCount, 0);
});
