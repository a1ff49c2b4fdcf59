// Certificates that Deno by itself would accept. Node.js is the client, since it can choose its session.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { fromFileUrl, join } from "@std/path";
import { connectTls } from "../../../lib/credentials/mod.ts";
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

/** Expects the server under `host`, whatever that name resolves to. */
function withName(host: string, files: CertificatePaths) {
  const { credentials, options } = clientSecurity(host, files);
  return { credentials, options: { "grpc.ssl_target_name_override": host, ...options } };
}
