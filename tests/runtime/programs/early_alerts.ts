import { once } from "node:events";
import { connect as connectTcp, createServer as createTcpServer } from "node:net";
import { connect, createServer } from "node:tls";
import { finish, isPatched, listen, readIdentity } from "./program.ts";

/** Fails a connection as a fatal alert does. Unlike an alert, it can be sent at an exact moment. */
const DAMAGED_RECORD = Uint8Array.of(23, 3, 3, 0, 32, ...new Uint8Array(32));

if (isPatched) await import("../../../lib/base/runtime/patch_early_alerts.ts");
const { cert, key, ca } = readIdentity("own");
const server = await listen(createServer({ cert, key }, (it) => it.on("error", () => {})));
const relay = createTcpServer({ noDelay: true }, (tcp) => {
  tcp.on("error", () => {}).pipe(connectTcp(server)).on("error", () => {}).pipe(tcp);
  socket.on("secureConnect", () => tcp.write(DAMAGED_RECORD));
});
const socket = connect({ ...await listen(relay), ca });
await once(socket, "secureConnect");
socket.on("error", ({ message }) => finish(`caught: ${message}`));
