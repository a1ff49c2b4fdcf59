// Tokens from the command line: created, used, listed and revoked; who did it is in the audit log.

import assert from "node:assert/strict";
import { runProgram } from "../../support/nodes.ts";
import { ADMIN_TOKEN, type SecureNode, withSecureNode } from "../../support/secure_node.ts";

function runOn(node: SecureNode, token: string, ...args: string[]) {
  const { ca, cert, key } = node.client;
  const env = {
    CONVEYOR_SERVER: node.grpcAddress,
    CONVEYOR_TLS__CA: ca,
    CONVEYOR_TLS__CERT: cert,
    CONVEYOR_TLS__KEY: key,
    CONVEYOR_TOKEN: token,
  };
  return runProgram(args, { env });
}

Deno.test("a token works from its creation until it is revoked, and the audit log shows both", () =>
  withSecureNode(async (node) => {
    const create = ["token", "create", "ci", "--role", "viewer", "--expires", "30d"];
    const created = await runOn(node, ADMIN_TOKEN, ...create);
    assert.match(created.stdout, /^conveyor_[0-9a-f]{64}\n$/, created.stderr);
    const token = created.stdout.trim();
    assert.equal((await runOn(node, token, "get", "cluster")).code, 0);
    const enable = await runOn(node, token, "enable", "pipeline", "orders");
    assert.match(enable.stderr, /PERMISSION_DENIED: token "ci" has the role viewer; .* requires/);
    assert.match((await runOn(node, ADMIN_TOKEN, "token", "list")).stdout, /^ci +token +viewer /m);

    assert.equal((await runOn(node, ADMIN_TOKEN, "token", "revoke", "ci")).code, 0);
    const refused = await runOn(node, token, "get", "cluster");
    assert.match(refused.stderr, /UNAUTHENTICATED: unknown or revoked token; set --token-file or/);
    const { stdout } = await runOn(node, ADMIN_TOKEN, "get", "audit", "-o", "json");
    const events = JSON.parse(stdout).events as Record<string, string>[];
    assert.deepEqual(
      events.map(({ client, method, status }) => [client, method?.split("/")[1], status]),
      [
        ["", "GetClusterStatus", "UNAUTHENTICATED"],
        ["admin", "RevokeToken", "OK"],
        ["ci", "EnablePipeline", "PERMISSION_DENIED"],
        ["admin", "CreateToken", "OK"],
      ],
    );
    assert.ok(!stdout.includes(token));
    assert.equal((await runOn(node, "", "health")).code, 0);
  }));

Deno.test("a node does not start with open ports unless --insecure allows it", async () => {
  const args = ["--node-id=1", "--listen-addr=0.0.0.0:0", "--data-dir=/nonexistent/x"];
  const { code, stderr } = await runProgram(args);
  assert.equal(code, 2);
  assert.match(stderr, /node\.listen_addr = "0\.0\.0\.0:0" \(flag --listen-addr\): gives everyone/);
  assert.match(stderr, /set tls\.ca or security\.admin_token_file, or allow it: --insecure/);
});
