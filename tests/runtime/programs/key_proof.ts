import { X509Certificate } from "node:crypto";
import { connect as connectTcp } from "node:net";
import { connect, createServer } from "node:tls";
import { hasSignedHandshake } from "../../../lib/base/https/key_proof.ts";
import { RecordingStream } from "../../../lib/base/https/recording_stream.ts";
import { withVersion1 } from "../../support/forged_certificates.ts";
import { finish, HOST, isPatched, listen, readIdentity } from "./program.ts";

const { cert, ca } = readIdentity("own");
const server = createServer({ cert: withVersion1(cert), key: readIdentity("other").key });
const socket = new RecordingStream(connectTcp(await listen(server)));
// Only the signature of the handshake can fail this connection.
connect({ socket, host: HOST, ca, maxVersion: "TLSv1.2", rejectUnauthorized: false }, () => {
  const { publicKey } = new X509Certificate(cert);
  const isRefused = isPatched && !hasSignedHandshake(publicKey, socket.stopRecording());
  finish(isRefused ? "refused" : "accepted");
}).on("error", ({ message }) => finish(message));
