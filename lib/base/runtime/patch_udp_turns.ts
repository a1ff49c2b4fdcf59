/**
 * Deno reads a UDP socket until it is empty, and runs no timers or other sockets meanwhile.
 * A flood of packets would thus stop the heartbeats of Raft. `node:dgram` has no public way to pause.
 */
import type { Socket } from "node:dgram";
// Deno emits no `close` of a UDP socket unless this module is loaded.
import "node:process";
import type { Timers } from "../mod.ts";
import { yieldToIo } from "../wait.ts";
import { findUdpState } from "./udp_handle.ts";

/** Pauses the socket regularly. The kernel drops the packets that do not fit into its buffer meanwhile. */
export function readInTurns(socket: Socket, timers: Timers, packetsPerTurn: number): void {
  const state = findUdpState(socket);
  let packetCount = 0;
  socket.on("message", () => {
    if (++packetCount % packetsPerTurn !== 0) return;
    // Reading a closed handle loops forever. `close()` clears `handle` at once; its event can follow the pause.
    state.handle?.recvStop();
    void yieldToIo(timers).then(() => state.handle?.recvStart());
  });
}
