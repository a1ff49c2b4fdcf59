// What an operator does on a bad day, in a real browser on a real node.

import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { withNode } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import { checkAccessibility, openPage, testInBrowser } from "./browser.ts";
import { HttpSink } from "./http_sink.ts";

const MARKUP = "<img src=x onerror=document.title=1>";

const manifest = (sinkUrl: string) =>
  `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec:
  source: { http: {} }
  steps:
    - set: { gross: "double(record.json.net) * 2.0" }
  sink: { http: { url: "${sinkUrl}" } }
`;

testInBrowser("an operator creates, watches, repairs and corrects a pipeline", async (browser) => {
  const sink = new HttpSink((payload) =>
    /"customer":null/.test(payload) ? "no customer" : undefined
  );
  sink.start();
  try {
    await withNode(async (node) => {
      const url = `http://${(await node.process.event("serving")).http}`;
      const push = async (order: unknown) => {
        const request = { method: "POST", body: JSON.stringify(order) };
        // The source of a new pipeline needs a moment to start.
        await until("the order is accepted", async () => {
          const response = await fetch(`${url}/push/orders`, request);
          await response.body?.cancel();
          return response.ok || undefined;
        });
      };
      const { page, errors } = await openPage(browser, url);

      await createPipeline(page, manifest(sink.url));
      await page.getByText(`Post records to ${url}/push/orders`).waitFor();
      await push({ id: 1, net: 10, note: MARKUP });
      await ledgerShows(page, "Delivered", 1);
      // The sample shows payloads as text.
      await push({ id: 2, net: 10, note: MARKUP });
      await page.getByRole("cell", { name: MARKUP }).first().waitFor();
      assert.equal(await page.title(), "orders · Pipelines · Conveyor");

      await sink.stop();
      await push({ id: 3, net: 10, customer: null });
      await page.getByText(/Blocked at .* since/).waitFor();
      await page.getByText(/refused/i).first().waitFor();
      await page.getByRole("button", { name: "Pause", exact: true }).click();
      await page.getByRole("button", { name: "Pause orders" }).click();
      await page.getByText("pipeline orders paused").waitFor();
      sink.start();
      await page.getByRole("button", { name: "Resume", exact: true }).click();
      await page.getByText("pipeline orders resumed").waitFor();

      await page.getByRole("link", { name: /Dead letters 1/ }).click();
      await correctDeadLetter(page);
      await until(
        "the corrected record arrives",
        () => sink.received.some((payload) => payload.includes('"customer":"Ada"')) || undefined,
      );
      await page.getByText("None. Records that fail").waitFor();

      await useKeyboard(page);
      await checkAllPages(page, url);
      assert.deepEqual(errors, []);
    });
  } finally {
    await sink.stop();
  }
});

async function createPipeline(page: Page, manifest: string): Promise<void> {
  await page.getByRole("heading", { name: "No pipelines yet" }).waitFor();
  await page.getByRole("link", { name: "Edit it first" }).click();
  const editor = page.getByRole("textbox", { name: "Manifest" });
  await editor.fill(manifest.replace("source:", "sauce:"));
  await page.getByRole("button", { name: /Correct \d errors? to apply/ }).waitFor();
  await page.getByText(/Line 5: .*sauce/).waitFor();
  await editor.fill(manifest.replace(/gross: .*/, "ids: [record.json.id] }"));
  await page.getByText(/Line \d+: warning: .*stays text/).waitFor();
  await editor.fill(manifest);
  await page.getByRole("button", { name: "Apply orders" }).click();
  await page.getByText("pipeline orders created").waitFor();
  await page.getByRole("heading", { name: "orders" }).waitFor();
}

async function ledgerShows(page: Page, name: string, count: number): Promise<void> {
  const ledger = page.getByRole("region", { name: "Ledger" });
  await ledger.locator("div", { has: page.getByText(name), hasText: String(count) }).last()
    .waitFor();
}

async function correctDeadLetter(page: Page): Promise<void> {
  await page.getByRole("status").filter({ hasText: "no customer" }).waitFor();
  const editor = page.getByRole("textbox", { name: /Payload/ });
  const text = await editor.inputValue();
  assert.match(text, /"customer": null/);
  await editor.fill(text.replace('"customer": null', '"customer": "Ada"'));
  await page.getByRole("heading", { name: "Your correction" }).waitFor();
  await page.getByRole("button", { name: "Replay corrected" }).click();
}

async function useKeyboard(page: Page): Promise<void> {
  await page.keyboard.press("g");
  await page.keyboard.press("p");
  await page.getByRole("heading", { name: "Pipelines", exact: true }).waitFor();
  await page.getByRole("link", { name: "orders" }).first().waitFor();
  await page.keyboard.press("j");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Ledger" }).waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("heading", { name: "Pipelines", exact: true }).waitFor();
}

/** Each page, also on a phone and in the dark. */
async function checkAllPages(page: Page, url: string): Promise<void> {
  const paths = ["pipelines", "pipelines/orders", "dead-letters", "services", "cluster", "apply"];
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    for (const path of paths) {
      await page.setViewportSize({ width: 1_440, height: 900 });
      await page.goto(`${url}/${path}`);
      await page.locator("main:not(:has([aria-busy]))").waitFor();
      await checkAccessibility(page);
      await page.setViewportSize({ width: 360, height: 780 });
      const excess = await page.evaluate<number>(
        "document.documentElement.scrollWidth - innerWidth",
      );
      assert.ok(excess <= 0, `${path} is ${excess} px too wide for a phone`);
    }
  }
}
