import { once } from "node:events";
import { connect, createServer } from "node:net";
import { systemTimers } from "../../../lib/base/system.ts";
import { yieldToIo } from "../../../lib/base/wait.ts";
import { finish, listen } from "./program.ts";

async function pollSockets(): Promise<void> {
  for (let count = 0; count < 20; count++) await yieldToIo(systemTimers);
}

const server = createServer(() => finish("accepts")).on("error", () => finish("reports the error"));
const address = await listen(server);
// Blocks, so that the connection waits in the backlog.
const args = ["-c", `: > /dev/tcp/${address.host}/${address.port}`];
new Deno.Command("bash", { args }).outputSync();
const files: Deno.FsFile[] = [];
try {
  while (true) files.push(Deno.openSync("/dev/null"));
} catch {
  await pollSockets();
}
for (const file of files) file.close();
await once(connect(address), "connect");
await pollSockets();
finish("accepts nothing");
