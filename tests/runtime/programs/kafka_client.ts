import { createServer } from "node:net";
import { importLibrary } from "../../../lib/connectors/kafka/patch_library.ts";
import { finish, isPatched, listen } from "./program.ts";

const { Connection } = isPatched ? await importLibrary() : await import("@platformatic/kafka");

// The server answers a request that was never sent.
const ANSWER = new Uint8Array([0, 0, 0, 4, 0, 0, 0, 9]);
const { host, port } = await listen(createServer((socket) => {
  socket.once("data", () => socket.write(ANSWER));
  socket.on("close", () => finish("closed"));
}));
const connection = new Connection("test");
await connection.connect(host, port);
connection.socket.write("?");
