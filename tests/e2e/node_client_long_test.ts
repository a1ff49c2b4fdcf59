// A client in Node.js connects with TLS and a token.

import assert from "node:assert/strict";
import { fromFileUrl, join } from "@std/path";
import { PROTO_DIR } from "../../lib/base/mod.ts";
import { linkNodePackages } from "../conformance/languages.ts";
import { runCommand } from "../support/nodes.ts";
import { withSecureNode } from "../support/secure_node.ts";

const SCRIPT = fromFileUrl(new URL("./node_client.cjs", import.meta.url));

Deno.test("a Node.js client registers and lists services with TLS and a token", () =>
  withSecureNode(async (node) => {
    await linkNodePackages(node.dir);
    const script = join(node.dir, "client.cjs");
    await Deno.copyFile(SCRIPT, script);
    const token = await node.createToken({ name: "node", role: "ROLE_WORKER", only: ["node*"] });
    const { ca, cert, key } = node.client;
    const args = [PROTO_DIR, node.grpcAddress, ca, cert, key, token];
    const { code, stdout, stderr } = await runCommand(["node", script, ...args], { cwd: node.dir });
    assert.equal(code, 0, stderr);
    assert.deepEqual(JSON.parse(stdout), ["node-1"]);
  }));
