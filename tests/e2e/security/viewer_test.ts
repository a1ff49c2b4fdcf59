// What the role viewer learns of records.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROTOS, runProgram, withNode, withTempDir } from "../../support/nodes.ts";
import { bearer } from "../../support/secure_node.ts";
import { assertSeesNoRecord, CARD, get, makeDeadLetter } from "./failing_pipeline.ts";

const ADMIN_TOKEN = "an-administrator-token-of-this-test";

Deno.test("a viewer lists dead letters, but sees no payload and no error that quotes one", () =>
  withTempDir(async (dir) => {
    const file = join(dir, "token");
    await Deno.writeTextFile(file, ADMIN_TOKEN);
    await withNode(async (node) => {
      const url = `http://${(await node.process.event("serving")).http}`;
      const headersOf = async (
        role: "ROLE_VIEWER" | "ROLE_OPERATOR",
      ): Promise<{ authorization: string }> => {
        const request = { name: role.toLowerCase(), role };
        const { token } = await node.call(PROTOS.access.CreateToken, request, bearer(ADMIN_TOKEN));
        return { authorization: `Bearer ${token}` };
      };
      await makeDeadLetter(url, { authorization: `Bearer ${ADMIN_TOKEN}` });
      const viewer = await headersOf("ROLE_VIEWER");
      await assertSeesNoRecord(url, viewer);
      const env = { CONVEYOR_TOKEN: viewer.authorization.slice("Bearer ".length) };
      const dead = (action: string) =>
        runProgram(["dead", action, "orders", "--server", node.address], { env });
      assert.match(
        (await dead("list")).stdout,
        /^orders\/source\S* +set .*hidden from this client/m,
      );
      const exported = await dead("export");
      assert.deepEqual([exported.code, exported.stdout], [1, ""]);
      const { text } = await get(`${url}/api/problems`, await headersOf("ROLE_OPERATOR"));
      assert.ok(text.includes(CARD), text);
    }, { flags: ["--admin-token-file", file] });
  }));
