import { createServer } from "node:net";
import { findTransportPrototype } from "../../../lib/connectors/nats/transport_prototype.ts";
import { finish, isPatched, listen } from "./program.ts";

if (isPatched) await import("../../../lib/connectors/nats/patch_transport.ts");

const { host: hostname, port } = await listen(createServer());
const socket = await findTransportPrototype().dial({ hostname, port });
finish(`listeners for errors: ${socket.listenerCount("error")}`);
