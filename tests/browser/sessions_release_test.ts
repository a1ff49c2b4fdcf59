// Sign-ins of several windows, nodes and roles.

import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { withNode, withTempDir } from "../support/nodes.ts";
import { ADMIN_TOKEN, withSecureNode } from "../support/secure_node.ts";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";
import { press } from "./job_node.ts";

async function signIn(page: Page, token: string): Promise<void> {
  await page.getByRole("textbox", { name: "Token" }).fill(token);
  await press(page, "Sign in");
}

testInBrowser(
  "over TLS, a sign-out ends every window, and the page names the role",
  (browser) =>
    withSecureNode(async (node) => {
      const url = `https://${node.httpAddress}`;
      const { page, errors } = await openPage(browser, `${url}/cluster`, {
        ignoreHTTPSErrors: true,
      });
      await signIn(page, await node.createToken({ name: "shop", role: "ROLE_SOURCE" }));
      await page.getByText("the token shop has the role source, which may not read the page")
        .waitFor();
      const name = "reader-of-the-night-shift-in-the-second-data-centre";
      await signIn(page, await node.createToken({ name, role: "ROLE_VIEWER" }));
      await page.getByText(`viewer: ${name}`).waitFor();
      await page.getByText("The role viewer can't change or run anything").waitFor();
      await checkAccessibility(page);
      await checkWidths(page, "viewer");

      const other = await page.context().newPage();
      await other.goto(`${url}/cluster`);
      await other.getByRole("cell", { name: "Leader" }).waitFor();
      await page.route("**/api/session", (route) => route.abort(), { times: 1 });
      await press(page, "Sign out");
      await page.getByText("You are still signed in").waitFor();
      await press(page, "Sign out");
      await other.getByText(`The sign-in of ${name} has ended`).waitFor();

      await signIn(other, ADMIN_TOKEN);
      await other.getByRole("link", { name: "Apply", exact: true }).click();
      const manifest = other.getByRole("textbox", { name: "Manifest" });
      await manifest.fill("kind: Pipeline # not finished");
      await page.reload();
      await press(page, "Sign out");
      await signIn(other, ADMIN_TOKEN);
      await other.getByText("# not finished").first().waitFor();
      assert.deepEqual(errors, []);
    }),
);

testInBrowser(
  "nodes on one host keep their sign-ins apart",
  (browser) =>
    withTempDir(async (dir) => {
      await Deno.writeTextFile(`${dir}/token`, ADMIN_TOKEN, { mode: 0o600 });
      const options = { flags: ["--admin-token-file", `${dir}/token`] };
      await withNode((first) =>
        withNode(async (second) => {
          const urls = await Promise.all(
            [first, second].map(async ({ process }) =>
              `http://${(await process.event("serving")).http}`
            ),
          );
          const { page, errors } = await openPage(browser, "about:blank");
          for (const url of urls) {
            await page.goto(url);
            await signIn(page, ADMIN_TOKEN);
            await page.getByText("admin: ").waitFor();
          }
          await press(page, "Sign out");
          await page.getByRole("textbox", { name: "Token" }).waitFor();
          await page.goto(urls[0]!);
          await page.getByText("admin: ").waitFor();
          assert.deepEqual(errors, []);
        }, options), options);
    }),
);
