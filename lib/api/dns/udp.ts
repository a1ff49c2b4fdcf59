import type { Buffer } from "node:buffer";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { DNS_LIMITS, type Timers } from "../../base/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import { readInTurns } from "../../base/udp/mod.ts";
import type { Responder } from "./responder.ts";

export type UdpOptions = {
  readonly responder: Pick<Responder, "admit" | "handle">;
  readonly timers: Timers;
  readonly logger: Logger;
};

/** Binds to the address of the TCP server. `Deno.listenDatagram` would need `--unstable-net`. */
export async function listenUdp(
  { address, port }: Pick<AddressInfo, "address" | "port">,
  { responder, timers, logger }: UdpOptions,
): Promise<Socket> {
  const family = address.includes(":") ? 6 : 4;
  const socket = createSocket({
    type: `udp${family}`,
    // Every address is an IP address already.
    lookup: (host, _, callback) => callback(null, host, family),
  });
  socket.on("message", (packet: Buffer, client) => {
    // Nothing can be sent to port 0.
    if (!client?.port) return;
    const send = (response: Buffer): void => {
      try {
        socket.send(response, client.port, client.address);
      } catch {
        // The socket was closed while the query waited.
      }
    };
    const isAdmitted = responder.admit(client.address, "udp");
    responder.handle(packet, { transport: "udp", isAdmitted, send });
  });
  readInTurns(socket, timers, DNS_LIMITS.packetsPerTurn);
  const listening = once(socket, "listening");
  socket.bind(port, address);
  try {
    await listening;
  } catch (error) {
    socket.close();
    throw error;
  }
  socket.on("error", (error) => logger.warn("dns: UDP failed", { error: error.message }));
  // Deno allocates this much for every packet, 64 KiB by default. The kernel's buffer stays.
  socket.setRecvBufferSize(DNS_LIMITS.queryBytes + 1);
  return socket;
}
