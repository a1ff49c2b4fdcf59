import { createServer } from "node:net";
import { NodeTransport } from "@nats-io/transport-node/lib/node_transport.js";
import { finish, isPatched, listen } from "./program.ts";

if (isPatched) await import("../../../lib/connectors/nats/patch_transport.ts");

const { host: hostname, port } = await listen(createServer());
const transport = new NodeTransport();
const socket = await transport.dial({ hostname, port });
console.log(`listeners for errors: ${socket.listenerCount("error")}`);

transport.socket = socket;
await transport.close();
finish(`socket: ${socket.destroyed ? "closed" : "open"}`);
