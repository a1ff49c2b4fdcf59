// Certificates that Deno by itself would accept. Node.js is the client, since it can choose its session.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { connect, createServer } from "node:tls";
import { fromFileUrl, join } from "@std/path";
import { systemClock, systemTimers } from "../../../lib/base/system.ts";
import { acceptTls, connectTls, HandshakeThrottle } from "../../../lib/base/credentials/mod.ts";
import {
  type CertificatePaths,
  clientSecurity,
  openTestCertificates,
  TestAuthority,
} from "../../support/certificates.ts";
import { withVersion1 } from "../../support/forged_certificates.ts";
import { GrpcClient } from "../../support/grpc_client.ts";
import { PROTOS, runCommand, withTempDir } from "../../support/nodes.ts";
import { withSecureNode } from "../../support/secure_node.ts";

const RESUMING_CLIENT = fromFileUrl(import.meta.resolve("./resuming_client.mjs"));

Deno.test("a resumed session has no more rights than its certificate", () =>
  withSecureNode(async (node) => {
    await node.createToken({ name: "client", role: "ROLE_ADMIN", certificate: true });
    const ports = (await node.ports()).map(String);
    const forged = await (await TestAuthority.create(join(node.dir, "other"))).client("client");
    for (const version of ["TLSv1.2", "TLSv1.3"]) {
      const resume = async (files?: CertificatePaths) => {
        const pair = files === undefined ? [] : [files.cert, files.key];
        const { stdout, stderr } = await runCommand([
          "node",
          RESUMING_CLIENT,
          version,
          ...ports,
          ...pair,
        ]);
        return stdout.trim() || stderr;
      };
      assert.equal(await resume(node.client), "http 200, grpc answers");
      assert.equal(await resume(forged), "http 401, grpc closes");
      assert.equal(await resume(), "http 401, grpc closes");
    }
  }));

Deno.test("a server whose certificate only names the CA is refused", () =>
  withTempDir(async (dir) => {
    const own = await (await TestAuthority.create(join(dir, "own"))).node("node-1");
    const { authority } = await TestAuthority.create(join(dir, "other"));
    const { cert, key } = await authority.issueNode("node-2", Date.now(), 1);
    const server = createSecureServer(
      { cert: withVersion1(cert), key },
      (_, response) => response.end(),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    const certificates = openTestCertificates(own);
    certificates.stop();
    try {
      for (const host of ["127.0.0.1", "localhost"]) {
        using client = new GrpcClient(`127.0.0.1:${port}`, withName(host, own));
        await assert.rejects(client.call(PROTOS.registry.ListServices, {}), /X.509 version 3/);
      }
      const peer = connectTls(
        { host: "127.0.0.1", port },
        certificates.current,
        () => peer.destroy(),
      );
      await assert.rejects(once(peer, "secureConnect"), /X.509 version 3/);
    } finally {
      server.close();
    }
  }));

Deno.test("a malformed chain of a server fails only its connection", () =>
  withTempDir(async (dir) => {
    const certificates = openTestCertificates(await (await TestAuthority.create(dir)).node("node"));
    certificates.stop();
    const { cert, key } = certificates.current;
    const junk = `-----BEGIN CERTIFICATE-----\n${btoa("junk")}\n-----END CERTIFICATE-----\n`;
    const server = createServer({ cert: `${cert}${junk}`, key }, (it) => it.on("error", () => {}));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    const peer = connectTls(
      { host: "127.0.0.1", port },
      certificates.current,
      () => peer.destroy(),
    );
    await assert.rejects(
      once(peer, "secureConnect").finally(() => server.close()),
      /invalid server certificate/,
    );
  }));

Deno.test("a CA certificate of version 1 is not a certificate of a client", () =>
  withTempDir(async (dir) => {
    const own = await TestAuthority.create(dir);
    const [files, cert] = [await own.node("node"), withVersion1(own.authority.pem.cert)];
    await Deno.writeTextFile(files.ca, cert, { append: true });
    const certificates = openTestCertificates(files);
    certificates.stop();
    const { promise: result, resolve: onFailure } = Promise.withResolvers<string>();
    const system = { clock: systemClock, timers: systemTimers };
    const options = { ...system, certificates, onFailure, throttle: new HandshakeThrottle(system) };
    const accept = acceptTls(
      { ...options, protocols: [], requiresCertificate: true },
      () => onFailure("accepted"),
    );
    const server = createTcpServer(accept);
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    const { key } = certificates.current;
    const client = connect({ host: "127.0.0.1", port, cert, key, rejectUnauthorized: false });
    client.on("error", () => {});
    const reason = await result;
    client.destroy();
    server.close();
    assert.match(reason, /X.509 version 3/);
  }));

/** Expects the server under `host`, whatever that name resolves to. */
function withName(host: string, files: CertificatePaths) {
  const { credentials, options } = clientSecurity(host, files);
  return { credentials, options: { "grpc.ssl_target_name_override": host, ...options } };
}
