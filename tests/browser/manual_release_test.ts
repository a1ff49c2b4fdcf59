import assert from "node:assert/strict";
import { withNode } from "../support/nodes.ts";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";

testInBrowser(
  "the editor leads to the manual, whose search, links and pictures work",
  (browser) =>
    withNode(async ({ process }) => {
      const origin = `http://${(await process.event("serving")).http}`;
      // `errors` also gets the violations of the content security policy.
      const { page, errors } = await openPage(browser, `${origin}/apply`);
      const [steps] = await Promise.all([
        page.context().waitForEvent("page"),
        page.getByRole("link", { name: "Steps and their options" }).click(),
      ]);
      await steps.getByRole("link", { name: "dedupe", exact: true }).first().click();
      await steps.getByRole("heading", { name: "dedupe" }).waitFor();
      await checkAccessibility(steps);
      await checkWidths(steps, "manual-step");
      await steps.close();
      await checkWidths(page, "manual-editor");

      const address = await page.getByRole("link", { name: "Manual" }).getAttribute("href");
      await page.goto(`${origin}${address}`);
      const field = page.getByRole("searchbox", { name: "Search the manual" });
      await field.fill("webhook signature");
      await field.press("Enter");
      await page.getByRole("heading", { name: "Search" }).waitFor();
      await checkWidths(page, "manual-search");
      await page.getByRole("link", { name: "APIs and webhooks: Signatures" }).click();
      await page.locator("#signatures:target").waitFor();

      const response = await page.goto(`${origin}/manual/web`);
      assert.match(response?.headers()["content-security-policy"] ?? "", /^default-src 'none'/);
      const widths = await page.evaluate<number[]>(
        "[...document.images].map((it) => it.naturalWidth)",
      );
      assert.ok(widths.length > 0 && !widths.includes(0), String(widths));
      await checkWidths(page, "manual-pictures");
      assert.deepEqual(errors, []);
    }),
);
