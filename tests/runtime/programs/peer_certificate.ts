import { checkServerIdentity, connect, createServer } from "node:tls";
import { finish, isPatched, listen, readIdentity } from "./program.ts";

const { cert, key, ca } = readIdentity("own");
// This import applies the patch, which leaves the issuers to `serverCheck`.
const check = isPatched
  ? (await import("../../../lib/base/credentials/verify_chain.ts")).serverCheck(ca)
  : checkServerIdentity;
const junk = `-----BEGIN CERTIFICATE-----\n${btoa("junk")}\n-----END CERTIFICATE-----\n`;
const server = createServer({ cert: cert + junk, key }, (socket) => socket.on("error", () => {}));
connect({ ...await listen(server), ca, checkServerIdentity: check }, () => finish("accepted"))
  .on("error", ({ message }) => finish(`refused: ${message}`));
