import { createServer } from "node:tls";
import { finish, listen, readIdentity } from "./program.ts";

// Node.js is the client, since it can choose its session.
const CLIENT = `
const options = JSON.parse(process.argv[1]);
const open = (session) => tls.connect({ ...options, session }).on("error", () => {}).resume();
open().once("session", open);`;

const verdicts: string[] = [];
const options = { ...readIdentity("own"), requestCert: true, rejectUnauthorized: false };
const address = await listen(createServer(options, (socket) => {
  verdicts.push(`${socket.isSessionReused() ? "resumed" : "new"}: ${socket.authorized}`);
  socket.on("error", () => {}).end("done");
}));
const client = { ...address, ...readIdentity("other"), rejectUnauthorized: false };
await new Deno.Command("node", { args: ["-e", CLIENT, JSON.stringify(client)] }).output();
finish(verdicts.join(", "));
