import assert from "node:assert/strict";
import { gunzipSync } from "node:zlib";
import { PageFiles } from "./page_files.ts";

Deno.test("every address of the page has its document, and nothing else is found", () => {
  const files = new PageFiles();
  const document = files.find("/");
  assert.match(document?.type ?? "", /^text\/html/);
  for (const path of ["/pipelines", "/dead-letters", "/apply"]) {
    assert.equal(files.find(path), document, path);
  }
  assert.match(
    new TextDecoder().decode(files.find("/pipelines/orders")?.bytes),
    /src="\.\.\/app\.js"/,
  );
  for (const path of ["/api/pipelines", "/metrics", "/pipelinesx", "/../mod.ts", "/constructor"]) {
    assert.equal(files.find(path), undefined, path);
  }
});

Deno.test("files are also compressed", () => {
  const script = new PageFiles().find("/app.js");
  assert.ok(script !== undefined && script.gzip.length < script.bytes.length / 2);
  assert.deepEqual(new Uint8Array(gunzipSync(script.gzip)), new Uint8Array(script.bytes));
});
