import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { rm } from "node:fs/promises";
import { readFile } from "./read_files.ts";

Deno.test("a manifest is UTF-8, or UTF-16 with a mark", async () => {
  await using stack = new AsyncDisposableStack();
  const path = stack.adopt(await Deno.makeTempFile(), rm);
  await Deno.writeFile(path, Buffer.from("\ufeffname: Zoë", "utf16le"));
  assert.equal((await readFile(path)).content, "name: Zoë");
  await Deno.writeFile(path, Buffer.from("name: Zoë", "latin1"));
  await assert.rejects(readFile(path), /is not valid UTF-8; save it in the encoding UTF-8/);
});
