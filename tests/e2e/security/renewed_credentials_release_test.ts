// `register` has a token for one name, and its files are replaced while it runs.

import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { TestAuthority, tlsFlags } from "../../support/certificates.ts";
import { serveHttps } from "../../support/https_server.ts";
import { PROTOS } from "../../support/nodes.ts";
import { RegisterProcess } from "../../support/register_process.ts";
import { bearer, type SecureNode, withSecureNode } from "../../support/secure_node.ts";

const { Deregister, Heartbeat, Register } = PROTOS.registry;

function createToken(node: SecureNode, name: string): Promise<string> {
  return node.createToken({ name, role: "ROLE_WORKER", only: ["files"] });
}

Deno.test("register takes up new certificates and tokens, and logs each new reason", () =>
  withSecureNode(async (node) => {
    const tokenFile = `${node.dir}/files.token`;
    await Deno.writeTextFile(tokenFile, await createToken(node, "old"));
    const files = await (await TestAuthority.create(`${node.dir}/other`)).client("client");
    await node.authority.node("web.test");
    using server = await serveHttps(`${node.dir}/certs/web.test`, (_, response) => response.end());
    await using process = new RegisterProcess([
      ...`--name=files --type=lookup --endpoint=127.0.0.1:${server.port}`.split(" "),
      `--check=${server.url}`,
      `--check-ca=${node.client.ca}`,
      "--check-server-name=web.test",
      `--token-file=${tokenFile}`,
      ...tlsFlags(files),
    ], { CONVEYOR_SERVER: node.grpcAddress });
    await process.waitFor(/is not trusted: .*set --tls-ca/);
    await Deno.copyFile(node.client.ca, files.ca);
    await process.waitFor(/cannot reach the cluster.*--tls-cert/);
    await Deno.copyFile(node.client.cert, files.cert);
    await process.waitFor(/does not belong to the certificate.*using the previous content/);
    await Deno.copyFile(node.client.key, files.key);
    await process.waitFor(/ registered/);

    await Deno.writeTextFile(tokenFile, `${await createToken(node, "new")}\n`);
    await node.call(PROTOS.access.RevokeToken, { name: "old" });
    await node.call(Deregister, { service_id: `files-127.0.0.1:${server.port}` });
    await process.waitFor(/ registered/, 2);
    process.signal("SIGTERM");
    assert.equal(await process.exitCode(), 0);
    assert.match(process.output, /INFO +deregistered/);
  }));

Deno.test("the check of gRPC has a server name and a client certificate", () =>
  withSecureNode(async (node) => {
    const env = { CONVEYOR_SERVER: node.grpcAddress, CONVEYOR_TOKEN: await createToken(node, "t") };
    const flags =
      `--name=files --type=lookup --endpoint=${node.grpcAddress} --endpoint-tls --check=grpc`;
    for (
      const [more, expected] of [
        ["--check-server-name=node-1", /the check passes/],
        ["--check-server-name=other", /is for another name.*set --check-server-name/],
        ["--check-server-name=other --check-insecure", /the check passes/],
      ] as const
    ) {
      await using process = new RegisterProcess([
        ...`${flags} ${more}`.split(" "),
        ...tlsFlags(node.client),
      ], env);
      await process.waitFor(expected);
    }
  }));

Deno.test("a token for a name cannot use the instances of a longer name", () =>
  withSecureNode(async (node) => {
    const token = bearer(await createToken(node, "files"));
    const describe = (service_id: string, name: string) => ({
      identity: { service_id, name, service_type: "SERVICE_TYPE_LOOKUP" },
      endpoint: { host: "web", port: 80 },
    } as const);
    const service_id = "files-admin-web:80";
    const { registration_id } = await node.call(Register, describe(service_id, "files-admin"));
    using client = node.connect();
    const denied = { code: Code.PERMISSION_DENIED };
    await client.call(Register, describe("files-web-1:80", "files"), token);
    await assert.rejects(client.call(Register, describe(service_id, "files"), token), denied);
    await assert.rejects(
      client.call(Register, describe("files-a:80", "files-a:80"), token),
      denied,
    );
    await assert.rejects(client.call(Heartbeat, { service_id, registration_id }, token), denied);
    await assert.rejects(client.call(Deregister, { service_id }, token), denied);
  }));
