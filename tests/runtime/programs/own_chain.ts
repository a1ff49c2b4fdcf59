import { createServer as createTcpServer } from "node:net";
import { connect, createServer } from "node:tls";
import { sendOwnChainOnly } from "../../../lib/base/runtime/patch_own_chain.ts";
import { finish, isPatched, listen, readIdentity } from "./program.ts";

const { cert, key } = readIdentity("own");
const { ca, ...pair } = readIdentity("other");
const server = createServer(
  { cert, key, ca, requestCert: true },
  (socket) => socket.end(`authorized: ${socket.authorized}`),
);
const address = await listen(createTcpServer((socket) => {
  const startTls = (): void => void server.emit("connection", socket);
  if (isPatched) sendOwnChainOnly(server, { ca, issuers: "" }, startTls);
  else startTls();
}));
const client = connect({ ...address, ...pair, rejectUnauthorized: false });
client.on("data", (verdict) => {
  const { issuerCertificate } = client.getPeerCertificate(true);
  finish(`sends the CA: ${issuerCertificate !== undefined}, ${verdict}`);
});
