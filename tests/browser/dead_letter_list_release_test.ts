// The list of dead letters keeps what is selected, finds text, and fits the screen.

import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { until } from "../support/until.ts";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";
import { FailingPipeline, orders } from "./dead_letter_pipelines.ts";
import { HttpSink } from "./http_sink.ts";
import { type JobNode, press, withJobNode } from "./job_node.ts";

testInBrowser(
  "the list of dead letters shows what is selected",
  (browser) =>
    withJobNode(async (node) => {
      const { page, errors } = await openPage(browser, node.url);
      await keepsSelection(page, node);
      await findsText(page, node);
      await showsDeletedPipeline(page, node);
      const sink = new HttpSink(() =>
        `<html><body>${"<p>Bad-Gateway</p>".repeat(200)}${"x".repeat(900)}`
      );
      sink.start();
      try {
        await tellsStagesApart(page, node, sink);
      } finally {
        await sink.stop();
      }
      assert.deepEqual(errors, []);
    }),
);

async function keepsSelection(page: Page, node: JobNode): Promise<void> {
  const small = new FailingPipeline(node, "small");
  const large = new FailingPipeline(node, "large");
  await small.apply();
  await large.apply();
  await small.fail(orders(1, 45), 45);
  await page.goto(`${node.url}/dead-letters`);
  await press(page, "Show more of 45");
  await page.getByRole("link", { name: "small.jsonl line 30", exact: true }).click();
  await large.fail(orders(1, 60), 60);
  await small.fail(orders(46, 1), 46);
  await page.getByText("106 records in 2 pipelines").waitFor();
  await page.getByRole("button", { name: "Discard 46…" }).waitFor();
  assert.equal(await page.locator(".list tbody tr").count(), 40);
  const editor = page.getByRole("textbox", { name: /Payload/ });
  assert.match(await editor.inputValue(), /"id": 30\n/);
  await page.reload();
  assert.match(await editor.inputValue(), /"id": 30\n/);
}

async function findsText(page: Page, node: JobNode): Promise<void> {
  const people = new FailingPipeline(node, "people");
  await people.apply();
  const names = ["O'Brien", "Smith, John", "#4711", "Zimmermann", "Ärger", 'a 5" disk', "id = 1"];
  await people.fail(names.map((name) => ({ name })), names.length);
  const search = async (text: string): Promise<void> => {
    await page.getByRole("searchbox", { name: "Where" }).fill(text);
    await page.keyboard.press("Enter");
  };
  await page.goto(people.url);
  const texts = ["O'Brien", "Smith, John", "#4711", "zimmermann", "ärger", '5" disk', '"id = 1"'];
  for (const [i, text] of texts.entries()) {
    await search(text);
    await page.getByRole("link", { name: `people.jsonl line ${i + 1}` }).waitFor();
    await page.getByRole("heading", { name: "1 match", exact: true }).waitFor();
  }
  await search("id = 1");
  await page.getByRole("alert").getByText(/where: /).waitFor();
  assert.ok(await page.getByRole("button", { name: /^Discard/ }).isDisabled());

  const live = new FailingPipeline(node, "live");
  await live.apply(`sink: { file: ${node.dir}/live.out.jsonl }`);
  await page.goto(`${node.url}/pipelines/live`);
  await search("d'arcy");
  await page.getByText("Read as text in the payload").waitFor();
  const tapped = page.getByRole("table", { name: /Records passing/ });
  await until("the tap shows a match", async () => {
    await live.append([{ name: "Meier" }, { name: "D'Arcy" }]);
    return await tapped.getByText("D'Arcy").count() > 0 || undefined;
  });
  assert.equal(await tapped.getByText("Meier").count(), 0);
}

/** The records that wait in `people` become dead letters without a stage. */
async function showsDeletedPipeline(page: Page, node: JobNode): Promise<void> {
  const people = new FailingPipeline(node, "people");
  await node.call("POST /api/pipelines/{id}/pause", { id: "people" });
  await people.append(orders(1, 2));
  await until(
    "both wait",
    async () => (await node.call("GET /api/pipelines/{id}/waiting", { id: "people" })).records[1],
  );
  await node.call("DELETE /api/pipelines/{id}", { id: "people", force: "true" });
  await people.fail([], 9);
  await page.goto(`${node.url}/dead-letters`);
  await page.getByRole("combobox", { name: "Pipeline or job" }).selectOption({
    label: "people (9)",
  });
  await page.getByRole("link", { name: "people.jsonl line 9" }).click();
  await page.getByText("waited when its pipeline was deleted").waitFor();
  assert.match(await page.getByRole("textbox", { name: /Payload/ }).inputValue(), /"id": 2/);
  await press(page, "Replay");
  await page.getByRole("dialog").getByText('pipeline "people" was deleted').waitFor();
  await page.keyboard.press("Escape");
  await press(page, "Discard 9…");
  await press(page, "Discard 9 records");
  await page.getByText("9 records discarded").waitFor();
  assert.deepEqual(await people.letters(), []);
}

async function tellsStagesApart(page: Page, node: JobNode, sink: HttpSink): Promise<void> {
  const twice = new FailingPipeline(node, "twice");
  const http = `http: { url: "${sink.url}" }`;
  await twice.apply(`sinks: [{ id: crm, ${http} }, { id: erp, ${http} }]`);
  await twice.fail([{ lines: orders(1, 30) }], 2);
  await page.goto(twice.url);
  await page.getByRole("row").filter({ hasText: "erp: " }).getByRole("link").click();
  await page.getByText("failed at erp").waitFor();
  await checkAccessibility(page);
  await checkWidths(page, "dead-letter");
  for (const [width, height] of [[390, 844], [1_280, 800]] as const) {
    await page.setViewportSize({ width, height });
    for (const name of ["Replay", "Discard…"]) {
      const button = page.getByRole("button", { name, exact: true });
      await page.getByRole("textbox", { name: /Payload/ }).hover({ position: { x: 50, y: 5 } });
      const isUncovered = await button.evaluate((element) => {
        const { x, y } = element.getBoundingClientRect();
        return element.ownerDocument.elementFromPoint(x + 9, y + 9) === element;
      });
      assert.ok(isUncovered, `${name} at ${width} px`);
    }
  }
  await press(page, "Discard…");
  await press(page, "Discard 1 record");
  await page.getByText("1 record discarded").waitFor();
  assert.deepEqual((await twice.letters()).map(({ stage_id }) => stage_id), ["crm"]);
}
