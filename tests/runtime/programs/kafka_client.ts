import { createServer } from "node:net";
import { Ajv2020 } from "ajv/dist/2020.js";
import { importLibrary } from "../../../lib/connectors/kafka/patch_library.ts";
import { finish, isPatched, listen } from "./program.ts";

let compiledCount = 0;
const { compile } = Ajv2020.prototype;
Ajv2020.prototype.compile = function (this: Ajv2020, schema: never) {
  compiledCount++;
  return compile.call(this, schema);
} as never;

const { Connection, Reader, Writer } = isPatched
  ? await importLibrary()
  : await import("@platformatic/kafka");
console.log(`validators: ${compiledCount}`);

const MONTH_MS = 30n * 86_400_000n;
const read = Reader.from(Writer.create().appendVarInt64(MONTH_MS)).readVarInt64();
console.log(`number: ${read === MONTH_MS ? "equal" : "changed"}`);

// The server answers a request that was never sent.
const ANSWER = new Uint8Array([0, 0, 0, 4, 0, 0, 0, 9]);
const { host, port } = await listen(createServer((socket) => {
  socket.once("data", () => socket.write(ANSWER));
  socket.on("close", () => finish("closed"));
}));
const connection = new Connection("test");
await connection.connect(host, port);
connection.socket.write("?");
