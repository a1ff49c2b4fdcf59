// The editor completes and marks a manifest, and shows records after every step before it is applied.

import assert from "node:assert/strict";
import { withNode } from "../support/nodes.ts";
import { checkAccessibility, openPage, testInBrowser } from "./browser.ts";

const manifest = (step: string) =>
  `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec:
  source: { generate: { rate: 20, template: { net: "7", note: '"sampled"' } } }
  sink: { stdout: {} }
  steps:
    - filter: record.json.net > 0
    - ${step}`;

testInBrowser("a manifest is completed, marked and tried", (browser) =>
  withNode(async (node) => {
    const url = `http://${(await node.process.event("serving")).http}`;
    const { page, errors } = await openPage(browser, `${url}/`);
    await page.getByRole("heading", { name: "No pipelines yet" }).waitFor();
    assert.ok(
      !(await page.evaluate("JSON.stringify(performance.getEntries())") as string).includes(
        "editor.js",
      ),
    );
    await page.goto(`${url}/apply`);
    const editor = page.getByRole("textbox", { name: "Manifest" });
    await editor.fill(manifest("fliter: x"));
    await page.locator(".cm-lintRange-error", { hasText: "fliter" }).first().waitFor();

    await editor.fill(manifest(""));
    await editor.pressSequentially("mas");
    await page.getByRole("option", { name: "mask" }).click();
    await editor.pressSequentially("{ fie");
    await page.getByRole("option", { name: "fields" }).click();
    await editor.pressSequentially("[note]");
    await editor.getByText("- mask: { fields: [note]}").waitFor();

    await page.getByRole("textbox", { name: /Sample/ })
      .fill('{"net":1,"note":"ab","html":"<b>x</b>"}\n{"net":0}\n{}');
    const record = (number: number) => page.getByRole("list", { name: `Record ${number}` });
    await record(1).getByText("Reached").waitFor();
    assert.match(
      await record(1).innerText(),
      /"note":"ab"[^]*mask[^]*"note":"\*+","html":"<b>x<\/b>"/,
    );
    await record(2).getByText("Filtered out").waitFor();
    await record(3).getByText("Dead letter").waitFor();
    await checkAccessibility(page);
    await page.setViewportSize({ width: 390, height: 844 });
    await page.waitForFunction("document.documentElement.scrollWidth <= 390");
    await page.getByRole("button", { name: "Apply orders" }).click();
    await page.getByText("pipeline orders created").waitFor();
    await page.goto(`${url}/apply?pipeline=orders`);
    await page.getByRole("button", { name: "Take one from orders" }).click();
    await record(1).getByText(/"note":"sampled"/).first().waitFor();

    await editor.fill(manifest(""));
    await editor.pressSequentially("lookup: { postg");
    await page.getByRole("option", { name: "postgres" }).waitFor();
    await editor.fill(manifest("lookup: { http: { url: { env: SHOP } }, into: item }"));
    await page.getByRole("textbox", { name: /Answer of lookup/ }).fill('{"item":"given"}');
    await record(1).getByText(/"item":"given"/).first().waitFor();
    assert.deepEqual(errors, []);
  }));
