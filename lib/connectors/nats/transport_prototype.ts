import type { Socket } from "node:net";
import { connect, getTransportFactory } from "@nats-io/transport-node";

type Address = { readonly hostname: string; readonly port: number };

/** The methods of the client's transport that open a socket. */
type Transport = {
  dial(address: Address): Promise<Socket>;
  tlsFirst(address: Address): Promise<Socket>;
  startTLS(): Promise<Socket>;
};

/** The package does not export the class of its transport, but `connect` registers a factory for it. */
export function findTransportPrototype(): Transport {
  // These options exclude each other, so the call fails before it opens a socket.
  connect({ servers: "127.0.0.1", port: 1 }).catch(() => {});
  return Object.getPrototypeOf(getTransportFactory().factory?.());
}
