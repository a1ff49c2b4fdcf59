import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createGunzip } from "node:zlib";
import { eventually } from "../../../../tests/support/eventually.ts";
import { GZIP_HEADER, ServerEvent } from "./server_event.ts";

Deno.test("compressed events can be sent in any order, and each arrives at once", async () => {
  const [a, b] = ['"a a a a a"', '"b a a a a"'].map((data) => ServerEvent.withData(data));
  const client = createGunzip();
  let received = "";
  client.on("data", (bytes: Buffer) => received += bytes.toString());
  client.write(GZIP_HEADER);
  let sent = "";
  for (const event of [b!, a!, b!]) {
    client.write(event.compressed);
    sent += event.text;
    await eventually("the event arrives", () => received === sent);
  }
  assert.equal(a!.plain.length, a!.text.length);
  client.destroy();
});
