// Becomes the user in its first argument, prints a free port, and forwards its connections to `HOST PORT`.

import net from "node:net";
import process from "node:process";

const [uid = "", host = "", port = ""] = Deno.args;
process.setuid?.(Number(uid));
if (Deno.uid() !== Number(uid)) throw new Error(`cannot become user ${uid}`);

const server = net.createServer((client) => {
  const target = net.connect({ host, port: Number(port) });
  client.on("error", () => target.destroy()).pipe(target);
  target.on("error", () => client.destroy()).pipe(client);
});
server.listen(0, "127.0.0.1", () => console.log((server.address() as net.AddressInfo).port));
