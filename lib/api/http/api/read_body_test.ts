import assert from "node:assert/strict";
import type { IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import { systemTimers } from "../../../base/system.ts";
import { API_LIMITS } from "../../../base/mod.ts";
import { BodyReader } from "./read_body.ts";

function request(chunks: Iterable<Uint8Array>, type = "application/json"): IncomingMessage {
  const body = Object.assign(Readable.from(chunks), { headers: { "content-type": type } });
  return body as unknown as IncomingMessage;
}

const encode = (text: string) => [new TextEncoder().encode(text)];

Deno.test("a body is a JSON object within the limit", async () => {
  const bodies = new BodyReader(systemTimers);
  assert.deepEqual(await bodies.read(request(encode('{"a":1}')), 7), { a: 1 });
  assert.deepEqual(await bodies.read(request([]), 7), {});
  for (const wrong of ['{"a":10}', "[1]", "null", "{"]) {
    const error = { code: "invalid_argument", message: /^body/ };
    await assert.rejects(bodies.read(request(encode(wrong)), 7), error);
  }
  const form = bodies.read(request(encode("{}"), "text/plain"), 7);
  await assert.rejects(form, { code: "invalid_argument", message: /content-type/ });
});

Deno.test("all bodies together have a limit, and free it when they are read", async () => {
  const bodies = new BodyReader(systemTimers);
  const { bodyBytes, pendingBodyBytes } = API_LIMITS;
  const chunk = new Uint8Array(bodyBytes).fill(0x20);
  const waiting = Promise.withResolvers<void>();
  async function* slow() {
    yield chunk;
    await waiting.promise;
  }
  const read = () => bodies.read(request(slow() as never), bodyBytes);
  const pending = Array.from({ length: pendingBodyBytes / bodyBytes + 1 }, read);
  // The others wait for the rest of their bodies.
  await assert.rejects(Promise.race(pending), { code: "resource_exhausted" });
  waiting.resolve();
  await Promise.allSettled(pending);
  assert.deepEqual(await bodies.read(request(encode("{}")), 7), {});
});
