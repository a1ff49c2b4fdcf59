// Clients in several languages run one scenario against a node.

import assert from "node:assert/strict";
import { runCommand, withNode, withTempDir } from "../support/nodes.ts";
import { LANGUAGES, SCENARIO } from "./languages.ts";

for (const { name, prepare } of LANGUAGES) {
  Deno.test(`a generated ${name} client runs the conformance scenario`, () =>
    withTempDir(async (dir) => {
      const { command, env } = await prepare(dir);
      await withNode(async ({ address }) => {
        const result = await runCommand([...command, address, SCENARIO, name], { env });
        assert.equal(result.code, 0, result.stderr);
      });
    }));
}
