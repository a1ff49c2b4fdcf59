import { Socket } from "node:net";

/** The connection below TLS, or the socket itself if it has no TLS. */
export function tcpSocketOf(socket: Socket): Socket {
  const parent: unknown = Reflect.get(socket, "_parent");
  return parent instanceof Socket ? parent : socket;
}
