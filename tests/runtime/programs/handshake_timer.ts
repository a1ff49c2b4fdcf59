import { once } from "node:events";
import { connect } from "node:net";
import { createServer } from "node:tls";
import { systemTimers } from "../../../lib/base/system.ts";
import { yieldToIo } from "../../../lib/base/wait.ts";
import { finish, isPatched, listen, readIdentity } from "./program.ts";

const sockets: WeakRef<object>[] = [];
const server = createServer({ ...readIdentity("own"), ...(isPatched && { handshakeTimeout: -1 }) });
server.on("tlsClientError", (_error, socket) => sockets.push(new WeakRef(socket.destroy())));
const address = await listen(server);
while (sockets.length < 10) await once(connect(address).end("no handshake").resume(), "close");
for (let count = 0; count < 3; count++) {
  await yieldToIo(systemTimers);
  Reflect.get(globalThis, "gc")();
}
finish(sockets.every((socket) => socket.deref()) ? "retained" : "freed");
