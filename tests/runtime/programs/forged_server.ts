import { checkServerIdentity, connect, createServer } from "node:tls";
import { withVersion1 } from "../../support/forged_certificates.ts";
import { finish, isPatched, listen, readIdentity } from "./program.ts";

const { ca } = readIdentity("own");
const { cert, key } = readIdentity("other");
const check = isPatched
  ? (await import("../../../lib/base/credentials/verify_chain.ts")).serverCheck(ca)
  : checkServerIdentity;
const server = createServer({ cert: withVersion1(cert), key }, (it) => it.on("error", () => {}));
connect({ ...await listen(server), ca, checkServerIdentity: check }, () => finish("accepted"))
  .on("error", ({ message }) => finish(`refused: ${message}`));
