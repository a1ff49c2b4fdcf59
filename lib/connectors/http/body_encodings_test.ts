import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { readAsFile, splitBody } from "./body.ts";

function split(body: Uint8Array, contentType: string): string[] {
  const work = splitBody(body, contentType);
  for (;;) {
    const step = work.next();
    if (step.done) return step.value.map((it) => Buffer.from(it).toString());
  }
}

Deno.test("a pushed text loses its byte order mark", () => {
  assert.deepEqual(split(Buffer.from("\ufeffhello"), "text/plain"), ["hello"]);
});

Deno.test("a text that is stated as ASCII is read as UTF-8", () => {
  const type = "text/plain; charset=US-ASCII";
  assert.deepEqual(split(Buffer.from("éa"), type), ["éa"]);
  assert.throws(() => split(Buffer.from("éa", "latin1"), type), /is not valid UTF-8.*encoding/);
});

Deno.test("UTF-8 that is stated as Latin-1 is refused, and Latin-1 is read", () => {
  const type = "text/plain; charset=ISO-8859-1";
  assert.throws(() => split(Buffer.from("Café"), type), /looks like UTF-8.*set encoding/);
  assert.deepEqual(split(Buffer.from("Café", "latin1"), type), ["Café"]);
  assert.deepEqual(split(Buffer.from("\ufeffCafé"), type), ["Café"]);
  assert.deepEqual(split(Buffer.from("Cafe"), type), ["Cafe"]);
});

Deno.test("UTF-16 without a mark is refused in other alphabets too", () => {
  for (const text of ["Привет, мир", "Γειά σου", "שלום עולם"]) {
    const body = Buffer.from(text, "utf16le");
    assert.throws(() => split(body, "text/plain"), /looks like UTF-16LE/);
    assert.throws(() => split(body.swap16(), "text/plain"), /looks like UTF-16BE/);
  }
  assert.deepEqual(split(Buffer.from("a\x01b\x01c"), "text/plain"), ["a\x01b\x01c"]);
});

Deno.test("CSV in UTF-8 that is stated as UTF-16 is refused", async () => {
  const slices = { isOver: () => false, pause: () => Promise.resolve() };
  await assert.rejects(
    readAsFile(
      Buffer.from("id,t\n1,éa\n1"),
      "text/csv; charset=utf-16",
      { format: "csv" } as never,
      slices as never,
    ),
    { status: 400, message: /looks like UTF-8, but its charset is utf-16.*encoding/ },
  );
});
