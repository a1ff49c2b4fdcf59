import type { Duplex } from "node:stream";

type Handle = { readStart(): unknown; readStop(): unknown };

/**
 * Call it before `pause` and `resume` of a socket. In Deno, a paused TLS socket keeps reading its TCP connection
 * into memory, and then misses its end. The TLS socket must wrap a TCP socket, as with `connect({ socket })`.
 */
export function setTlsReading(socket: Duplex, isReading: boolean): void {
  const tcp = (socket as { _parent?: { _handle?: Handle | null } | null })._parent?._handle;
  if (socket.destroyed) return;
  if (isReading) tcp?.readStart();
  else tcp?.readStop();
}
