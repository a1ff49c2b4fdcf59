/** Opens and accepts connections. An implementation with encryption can replace the plain one. */
import net from "node:net";
import { cannotListen, ConveyorError } from "../../../base/mod.ts";
import type { PortShare } from "../../../base/ports/mod.ts";

export type Socket = net.Socket;

export type HostPort = { readonly host: string; readonly port: number };

export interface Listener {
  readonly port: number;
  /** Stops accepting connections. Resolves when all accepted connections are closed. */
  close(): Promise<void>;
}

export interface Sockets {
  /**
   * Listens on `at` and passes each connection to `accept` once it is ready for data. `failed`
   * receives errors of single connections. Rejects with ConveyorError if it cannot listen.
   */
  listen(
    at: HostPort,
    accept: (socket: Socket) => void,
    failed: (error: Error) => void,
    share?: PortShare,
  ): Promise<Listener>;
  /** Connects to `to` and calls `ready` once the connection is ready for data. */
  dial(to: HostPort, ready: () => void): Socket;
  /** Whether the other side has a certificate for its address `at`. Absent without certificates. */
  isValidFor?(socket: Socket, at: HostPort): boolean;
  /** The name that `isValidFor` requires in place of the address. */
  readonly sharedName?: string | undefined;
}

/**
 * Plain TCP without Nagle's algorithm, because writes are already batched. Uses `setNoDelay`, since
 * runtimes before 2.8 ignore the option `noDelay`; with high packet loss those nodes could not keep
 * a leader.
 */
export const plainSockets: Sockets = {
  listen({ host, port }, accept, failed, share) {
    const server = net.createServer((socket) => {
      if (share?.mustShed()) socket.destroy();
      else accept(socket.setNoDelay());
    });
    return new Promise((resolve, reject) => {
      const refuse = (error: Error) =>
        reject(cannotListen(formatAddress({ host, port }), "--raft-addr", error));
      server.once("error", refuse);
      server.listen({ host, port, backlog: share?.backlog }, () => {
        server.off("error", refuse);
        server.on("error", failed);
        share?.supervise(server);
        const address = server.address();
        resolve({
          port: address !== null && typeof address === "object" ? address.port : port,
          close: () => {
            share?.release?.();
            return new Promise((closed) => void server.close(() => closed()));
          },
        });
      });
    });
  },
  dial({ host, port }, ready) {
    const socket = net.connect({ host, port }, () => {
      if (resetIfSelfConnected(socket)) return;
      socket.setNoDelay();
      ready();
    });
    return socket;
  },
};

/**
 * A dial of an unused local port can get that port as its own, and then connects to itself. After a normal close,
 * TIME_WAIT would keep a node from listening there for a minute.
 */
function resetIfSelfConnected(socket: Socket): boolean {
  const { localAddress, localPort, remoteAddress, remotePort } = socket;
  const isSelf = localPort !== undefined && localPort === remotePort &&
    localAddress === remoteAddress;
  if (isSelf) socket.resetAndDestroy();
  return isSelf;
}

/** Formats `host:port`, with brackets around an IPv6 address. */
export function formatAddress({ host, port }: HostPort): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

const ADDRESS = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d{1,5})$/;

export function isAddress(address: string): boolean {
  return Number(ADDRESS.exec(address)?.[3] ?? Infinity) <= 65_535;
}

/** Parses `host:port`. Throws ConveyorError `invalid_argument` if it is invalid. */
export function parseAddress(address: string): HostPort {
  const match = ADDRESS.exec(address);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (host === undefined || port > 65_535) {
    throw new ConveyorError(
      "invalid_argument",
      `invalid address ${JSON.stringify(address)}: must be host:port`,
    );
  }
  return { host, port };
}
