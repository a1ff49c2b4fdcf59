// An edit undoes no change that its author has not seen, and the page says what was applied.

import assert from "node:assert/strict";
import type { Browser, Locator, Page } from "playwright-core";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";
import { type JobNode, press, withJobNode } from "./job_node.ts";

type Context = JobNode & { readonly open: (path: string) => Promise<Page> };

const manifest = (name: string, source = "http: {}", filter = "record.json.id > 0"): string =>
  `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
  source: { ${source} }
  steps:
    - filter: ${filter}
    - set: { rate: 1.19 }
  sink: { stdout: {} }
`;

const CASES: Readonly<Record<string, (context: Context) => Promise<void>>> = {
  "two tabs keep both changes": async ({ open, call }) => {
    await call("POST /api/manifests/apply", { manifest: manifest("orders") });
    const a = await open("/apply?pipeline=orders");
    const b = await open("/apply?pipeline=orders");
    await replace(b, "id > 0", "id > 5");
    await b.getByRole("button", { name: "Apply orders", disabled: false }).waitFor();
    await replace(a, "1.19", "1.07");
    await a.getByRole("button", { name: "Apply orders" }).dblclick();
    await a.getByText("pipeline orders updated").waitFor();
    await press(b, "Apply orders");
    await b.getByText("version 1 was expected, but it has version 2 now").waitFor();
    const conflict = b.getByRole("region", { name: "orders was changed after you opened it" });
    await conflict.locator("ins", { hasText: "1.07" }).waitFor();
    await checkAccessibility(b);
    await checkWidths(b, "conflict");
    await press(b, "Add this change to my text");
    await press(b, "Apply orders");
    await b.getByText("pipeline orders updated").waitFor();
    const stored = await call("GET /api/pipelines/{id}/manifest", { id: "orders" });
    assert.match(stored.manifest ?? "", /id > 5[^]*1\.07/);
    assert.equal(stored.version, 3);
  },

  "a draft keeps its version while another view is shown": async ({ open, call }) => {
    await call("POST /api/manifests/apply", { manifest: manifest("away") });
    const page = await open("/apply?pipeline=away");
    await replace(page, "id > 0", "id > 5");
    await page.getByRole("link", { name: "Services" }).click();
    await call("POST /api/manifests/apply", { manifest: manifest("away", undefined, "true") });
    await page.goBack();
    await page.getByText("This change concerns lines that you have edited").waitFor();
    assert.ok(await page.getByRole("button", { name: "Apply away" }).isDisabled());
    await press(page, "Keep my text as it is");
    await page.getByRole("region", { name: "Changes to away" }).locator("del").getByText("true")
      .waitFor();
  },

  "a pipeline is deleted, and created again": async ({ open, call }) => {
    const remove = () => call("DELETE /api/pipelines/{id}", { id: "gone", force: "true" });
    await call("POST /api/manifests/apply", { manifest: manifest("gone") });
    const page = await open("/apply?pipeline=gone");
    await replace(page, "1.19", "1.07");
    await page.getByRole("button", { name: "Apply gone", disabled: false }).waitFor();
    await remove();
    await call("POST /api/manifests/apply", { manifest: manifest("gone", undefined, "true") });
    await press(page, "Apply gone");
    await page.getByText("version 1 was expected, but it was deleted and created again").waitFor();
    await press(page, "Add this change to my text");
    await page.getByRole("button", { name: "Apply gone", disabled: false }).waitFor();
    await remove();
    await press(page, "Apply gone");
    await page.getByText("gone was deleted after you opened it").waitFor();
    const { pipelines } = await call("GET /api/pipelines", {});
    assert.ok(pipelines.every(({ id }) => id !== "gone"));
    await press(page, "Keep my text as it is");
    await press(page, "Apply gone");
    await page.getByText("pipeline gone created").waitFor();
  },

  "the name of another pipeline replaces it only after a question": async ({ open, call }) => {
    const both = [manifest("mine"), manifest("theirs", undefined, "record.json.ok")];
    await call("POST /api/manifests/apply", { manifest: both.join("---\n") });
    const page = await open("/apply?pipeline=mine");
    await replace(page, "name: mine", "name: theirs");
    await page.getByText("mine stays as it is").waitFor();
    await page.getByRole("listitem").getByText(/record\.json\.ok.* → /).waitFor();
    await checkWidths(page, "replace");
    await press(page, "Replace theirs…");
    await call("POST /api/manifests/apply", { manifest: manifest("theirs", undefined, "true") });
    await press(page, "Replace");
    await page.getByText("Nothing was applied").waitFor();
    const stored = await call("GET /api/pipelines/{id}/manifest", { id: "theirs" });
    assert.match(stored.manifest ?? "", /filter: "?true/);
  },

  "all documents are checked first, and a later failure is named": async ({ open, call }) => {
    const atPath = (name: string, path: string) => manifest(name, `http: { path: ${path} }`);
    const readIds = async () =>
      (await call("GET /api/pipelines", {})).pipelines.map(({ id }) => id);
    await call("POST /api/manifests/apply", { manifest: atPath("owner", "/taken") });
    const page = await open("/apply");
    await editorOf(page).fill(`${atPath("one", "/one")}---\n${atPath("two", "/taken")}`);
    await page.getByText("two can't be applied").waitFor();
    await press(page, "Apply");
    await page.getByText("pipeline one not applied, since another one has failed").waitFor();
    assert.ok(!(await readIds()).includes("one"));

    await editorOf(page).fill(`${atPath("one", "/one")}---\n${atPath("two", "/one")}`);
    await page.getByText("two is new").waitFor();
    await press(page, "Apply");
    await page.getByText("Only a part was applied").waitFor();
    await page.getByText(/pipeline one created\s+pipeline two failed: .*\/one is the/).waitFor();

    const handOver = `${atPath("owner", "/other")}---\n${atPath("two", "/taken")}`;
    const { message } = await call("POST /api/manifests/apply", { manifest: handOver });
    assert.equal(message, "pipeline owner updated\npipeline two created");
  },

  "mistakes are explained together": async ({ open }) => {
    const page = await open("/apply");
    const text = manifest("typos", "http: { pth: /a }", "rond(record.json.id) > 0")
      .replace("1.19", "round(record.json.net * 1.19, 2)");
    await editorOf(page).fill(`${text}  retyr: {}`);
    await page.getByText(/Line 5: .*pth: unknown option/).waitFor();
    await page.getByText(/Line 7: .*did you mean round\?/).waitFor();
    await page.getByText(/Line 8: .*rate: ends at a comma.*put it in quotes/).waitFor();
    await page.getByText(/Line 10: .*did you mean retry\?/).waitFor();
  },

  "lines of CSV are tried, and their fields are completed": async ({ open, dir }) => {
    const page = await open("/apply");
    const editor = editorOf(page);
    await editor.fill("kind: Pipeline\nspec:\n  source:\n    file:\n      ");
    await editor.pressSequentially("pa");
    await page.getByRole("option", { name: "path", selected: true }).waitFor();
    const source = `file: { path: ${dir}/in.csv, delimiter: ";" }`;
    await editor.fill(manifest("csv", source, "record.json.id != '0'"));
    const sample = page.getByRole("textbox", { name: /Sample/ });
    await sample.fill("id;customer");
    await page.getByText(/paste the header/).waitFor();
    await sample.fill('id;customer\n1;"Smith; John"\n2;a;b');
    const record = (number: number) => page.getByRole("list", { name: `Record ${number}` });
    await record(1).getByText(/"customer":"Smith; John","rate":1.19/).first().waitFor();
    await record(2).getByText(/Dead letter.*3 values for 2 columns/).waitFor();
    await editor.fill(`${manifest("csv", source).replace(/ {2}sink.*\n/, "")}    - filter: `);
    await editor.pressSequentially("rou");
    await page.getByRole("option", { name: "round", exact: true }).click();
    await editor.pressSequentially("record.json.cu");
    await page.getByRole("option", { name: "record.json.customer" }).click();
    await editor.getByText("round(record.json.customer").waitFor();
  },

  "a reload asks first, and a network cut ends by itself": async ({ open }) => {
    const page = await open("/apply");
    await page.route("**/api/manifests/validate", (route) => route.abort());
    await editorOf(page).click();
    await editorOf(page).fill(manifest("cut"));
    await page.getByText("It can't be validated").waitFor();
    await page.unrouteAll();
    await page.getByRole("button", { name: "Apply cut", disabled: false }).waitFor();
    const asked = page.waitForEvent("dialog");
    await page.evaluate("setTimeout(() => location.reload())");
    assert.equal((await asked).type(), "beforeunload");
    await (await asked).dismiss();
    await page.setViewportSize({ width: 390, height: 844 });
    await press(page, "Apply cut");
    await page.getByText("pipeline cut created").waitFor();
  },
};

testInBrowser("edits in the page", (browser) =>
  withJobNode(async (node) => {
    for (const [name, run] of Object.entries(CASES)) {
      await withPages(browser, node, run).catch((cause) => {
        throw new Error(name, { cause });
      });
    }
  }));

async function withPages(
  browser: Browser,
  node: JobNode,
  run: (context: Context) => Promise<void>,
): Promise<void> {
  const opened: Awaited<ReturnType<typeof openPage>>[] = [];
  const open = async (path: string): Promise<Page> => {
    const one = await openPage(browser, node.url + path);
    opened.push(one);
    await editorOf(one.page).waitFor();
    return one.page;
  };
  await run({ ...node, open }).finally(() => Promise.all(opened.map(({ page }) => page.close())));
  assert.deepEqual(opened.flatMap(({ errors }) => errors), []);
}

function editorOf(page: Page): Locator {
  return page.getByRole("textbox", { name: "Manifest" });
}

async function replace(page: Page, from: string, to: string): Promise<void> {
  const text = (await page.locator(".cm-line").allTextContents()).join("\n");
  assert.ok(text.includes(from), text);
  await editorOf(page).fill(text.replace(from, to));
}
