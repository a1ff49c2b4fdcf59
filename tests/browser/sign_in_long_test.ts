// Nodes with authentication ask for a token.

import assert from "node:assert/strict";
import { withNode, withTempDir } from "../support/nodes.ts";
import { openPage, testInBrowser } from "./browser.ts";

const TOKEN = "an-administrator-token-of-this-test";

testInBrowser("the page asks for a token, and forgets it", (browser) =>
  withTempDir(async (dir) => {
    const file = `${dir}/token`;
    await Deno.writeTextFile(file, TOKEN, { mode: 0o600 });
    await withNode(async ({ process }) => {
      const url = `http://${(await process.event("serving")).http}`;
      // Addresses of nodes are for clients that have signed in.
      const policyOf = async (headers: Record<string, string>) =>
        (await fetch(`${url}/probe.js`, { headers })).headers.get("content-security-policy") ?? "";
      assert.doesNotMatch(await policyOf({}), /icon/);
      assert.match(await policyOf({ authorization: `Bearer ${TOKEN}` }), /icon/);
      const { page, errors } = await openPage(browser, `${url}/cluster`);
      await page.getByRole("textbox", { name: "Token" }).fill("wrong");
      await page.keyboard.press("Enter");
      await page.getByText("unknown or revoked token").waitFor();
      await page.getByRole("textbox", { name: "Token" }).fill(TOKEN);
      await page.keyboard.press("Enter");
      await page.getByRole("heading", { name: "Cluster" }).waitFor();
      await page.getByRole("cell", { name: "Leader" }).waitFor();
      await page.getByRole("button", { name: "Sign out" }).click();
      await page.getByRole("textbox", { name: "Token" }).waitFor();
      assert.deepEqual(errors, []);
    }, { flags: ["--admin-token-file", file] });
  }));
