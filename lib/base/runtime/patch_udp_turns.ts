/**
 * Deno reads a UDP socket until it is empty, and runs no timers or other sockets meanwhile.
 * A flood of packets would thus stop the heartbeats of Raft. `node:dgram` has no public way to pause.
 */
import type { Socket } from "node:dgram";
import { assertInvariant, type Timers } from "../mod.ts";
import { yieldToIo } from "../wait.ts";

type Handle = { recvStart(): void; recvStop(): void };

/** Pauses the socket regularly. The kernel drops the packets that do not fit into its buffer meanwhile. */
export function readInTurns(socket: Socket, timers: Timers, packetsPerTurn: number): void {
  const handle: Handle | undefined = Object.getOwnPropertySymbols(socket)
    .map((key) => Reflect.get(socket, key)?.handle).find(Boolean);
  assertInvariant(handle !== undefined, "a UDP socket has no handle");
  let packetCount = 0;
  let isClosed = false;
  socket.once("close", () => isClosed = true);
  socket.on("message", () => {
    if (++packetCount % packetsPerTurn !== 0) return;
    handle.recvStop();
    void yieldToIo(timers).then(() => isClosed || handle.recvStart());
  });
}
