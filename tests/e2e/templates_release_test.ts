// Checks of the projects that `new` writes which need no cluster.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { rootCertificates } from "node:tls";
import { join } from "@std/path";
import { freeAddress } from "../../scripts/ports.ts";
import { ROOT } from "../../scripts/program.ts";
import { Project } from "../cluster/generated_services/project.ts";
import { TestAuthority } from "../support/certificates.ts";
import { withVersion1 } from "../support/forged_certificates.ts";
import { needs, toolPath } from "../support/needs/mod.ts";
import { runCommand, withTempDir } from "../support/nodes.ts";
import { until } from "../support/until.ts";

async function check(language: string, ...command: string[]): Promise<string> {
  const cwd = join(ROOT, "config/templates", language);
  const { code, stdout, stderr } = await runCommand(command, { cwd });
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

Deno.test("the Go templates pass gofmt", async () => {
  await needs("go");
  assert.equal(await check("go", "gofmt", "-d", "."), "");
});

Deno.test("the Python templates pass ruff and mypy", () =>
  withTempDir(async (cache) => {
    await needs("python-checks");
    await check(
      "python",
      toolPath("python-checks/bin/ruff"),
      "check",
      "--no-cache",
      "--target-version=py315",
      ".",
    );
    const flags = ["--disallow-untyped-defs", "--ignore-missing-imports", `--cache-dir=${cache}`];
    await check("python", toolPath("python-checks/bin/mypy"), ...flags, "conveyor");
  }));

// Deno does not check the signature of a certificate of version 1.
Deno.test("a TypeScript service does not call a node whose certificate has a wrong signature", () =>
  withTempDir(async (dir) => {
    const files = await (await TestAuthority.create(join(dir, "own"))).client("client");
    const { authority } = await TestAuthority.create(join(dir, "other"));
    const { cert, key } = await authority.issueNode("node-1", Date.now(), 1);
    const server = createSecureServer({ cert: withVersion1(cert), key }, (_, reply) => reply.end());
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    try {
      await using sink = new Project("typescript", "sink", dir);
      await sink.create();
      sink.start({ CONVEYOR_SERVER: `127.0.0.1:${port}`, CONVEYOR_TLS__CA: files.ca });
      await until("a failed call", () => sink.read("log").includes("failed") || undefined);
      assert.match(sink.read("log"), /the CA has not signed the certificate/);
    } finally {
      server.close();
    }
  }));

Deno.test("a TypeScript service without a CA sends only its own certificate", () =>
  withTempDir(async (dir) => {
    const { cert, key, ca } = await (await TestAuthority.create(dir)).node("service");
    const roots = join(dir, "roots.pem");
    await Deno.writeTextFile(roots, rootCertificates.join("\n"));
    const address = freeAddress();
    await using sink = new Project("typescript", "sink", dir);
    await sink.create();
    sink.start({
      CONVEYOR_SERVER: freeAddress(),
      SERVICE_ADDR: address,
      SERVICE_TLS__CERT: cert,
      SERVICE_TLS__KEY: key,
      GRPC_DEFAULT_SSL_ROOTS_FILE_PATH: roots,
    });
    await until("the service has started", () => sink.read("log").includes("failed") || undefined);
    const port = Number(address.split(":")[1]);
    const caCerts = [await Deno.readTextFile(ca)];
    using connection = await Deno.connectTls({
      hostname: "127.0.0.1",
      port,
      caCerts,
      alpnProtocols: ["h2"],
    });
    assert.equal((await connection.handshake()).alpnProtocol, "h2");
  }));
