import { connect } from "node:net";
import { connect as connectTls } from "node:tls";
import type { Address } from "../../base/config/mod.ts";
import { type Millis, WAITING_NOTICE } from "../../base/mod.ts";
import type { Io } from "./io.ts";
import { escapeControlCharacters } from "./output/format.ts";

const ANSWER_MS: Millis = 1_000;

/** A line for each of the servers that waits for its peers. */
export async function findWaitingNodes(servers: readonly Address[], io: Io): Promise<string[]> {
  const lines = await Promise.all(servers.map(async (server) => {
    const text = await readGreeting(server, io);
    if (!text.startsWith(WAITING_NOTICE)) return [];
    return [`${server.hostPort}: ${escapeControlCharacters(text.trim())}`];
  }));
  return lines.flat();
}

/** What the server sends first; "" if it sends nothing. */
function readGreeting({ host, port }: Address, { connection, timers }: Io): Promise<string> {
  const tls = connection?.tls;
  const socket = tls === undefined
    ? connect({ host, port })
    : connectTls({ host, port, ...tls, ALPNProtocols: ["h2"] });
  return new Promise((resolve) => {
    const cancel = timers.after(ANSWER_MS, () => socket.destroy());
    socket.on("error", () => {});
    socket.on("data", (bytes: Uint8Array) => {
      resolve(new TextDecoder().decode(bytes));
      socket.destroy();
    });
    socket.on("close", () => {
      cancel();
      resolve("");
    });
  });
}
