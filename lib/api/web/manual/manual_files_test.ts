import assert from "node:assert/strict";
import { listTopics, parsePage } from "../../manual/mod.ts";
import { ManualFiles } from "./manual_files.ts";
import { renderPage } from "./page_html.ts";

const FILES = new ManualFiles();

async function get(path: string, search = ""): Promise<string | undefined> {
  const file = await FILES.find(path, new URLSearchParams({ search }));
  return file && new TextDecoder().decode(file.bytes);
}

Deno.test("all links, anchors and pictures work, also below the path of a proxy", async () => {
  const root = "http://node/proxy";
  const paths = new Set(["/manual", "/manual/"]);
  for (const path of paths) {
    const html = await get(path) ?? "";
    assert.doesNotMatch(html, /<script|<[^>]* style="|!-- (generated|end)/, path);
    for (const [, address = ""] of html.matchAll(/ (?:href|src|action)="(?!https?:)([^"]*)"/g)) {
      const [url = "", anchor] = new URL(address, root + path).href.split("#");
      assert.ok(url.startsWith(`${root}/`), `${path}: ${address}`);
      const target = url.slice(root.length);
      if (["/", "/app.css", "/icon.svg"].includes(target)) continue;
      assert.ok(
        (await get(target))?.includes(anchor ? ` id="${anchor}"` : ""),
        `${path}: ${address}`,
      );
      if (!target.endsWith(".png")) paths.add(target);
    }
  }
  assert.ok(paths.size > listTopics().length);
});

Deno.test("a step and a guide are also found by their short names", async () => {
  assert.match(await get("/manual/postgres") ?? "", /<title>postgres/);
  assert.match(await get("/manual/copy") ?? "", /<title>A first job/);
});

Deno.test("no other file is served, and no content of a settings file", async () => {
  for (const name of ["../deno.json", "docs/images/../../deno.json", "constructor", "steps/"]) {
    assert.equal(await get(`/manual/${name}`), undefined, name);
  }
  const html = await get("/manual/config/router.yaml") ?? "";
  assert.match(html, /help config\/router\.yaml --save/);
  assert.doesNotMatch(html, /listen_addr/);
});

Deno.test("HTML in a page or a query is shown as text", async () => {
  const markdown = "# <u>\n\n<u>\n\na <code> <u/x </code> [b](javascript:c) ![<u>](data:d)";
  const { html } = renderPage("./", parsePage({ name: "a", path: "docs/a.md" }, markdown));
  assert.doesNotMatch(html, /<u|href=|src=/);
  const results = await get("/manual", '"><u>') ?? "";
  assert.match(results, /No section has/);
  assert.doesNotMatch(results, /<u>/);
});
