// Gets a TLS session from the HTTP port, which needs no certificate, and resumes it there and on the gRPC port.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { argv } from "node:process";
import { connect } from "node:tls";

const [maxVersion, grpcPort, httpPort, _raftPort, ...paths] = argv.slice(2);
const [cert, key] = paths.map((path) => readFileSync(path));
const options = { host: "127.0.0.1", rejectUnauthorized: false, maxVersion, cert, key };
const REQUEST = "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n";
const PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0";

function send(port, request, session) {
  const result = { response: "" };
  const socket = connect({ ...options, port, session }, () => {
    assert.equal(socket.isSessionReused(), session !== undefined);
    socket.write(request);
  });
  socket.on("session", (session) => result.session = session).on("error", () => {});
  socket.on("data", (bytes) => {
    result.response += bytes;
    socket.destroy();
  });
  return new Promise((resolve) => socket.on("close", () => resolve(result)));
}

async function resume(port, request) {
  const { session } = await send(httpPort, REQUEST);
  assert.ok(session);
  return (await send(port, request, session)).response;
}

const [, status] = (await resume(httpPort, REQUEST)).split(" ");
console.log(`http ${status}, grpc ${await resume(grpcPort, PREFACE) ? "answers" : "closes"}`);
