import assert from "node:assert/strict";
import { systemTimers } from "./system.ts";
import { yieldToIo } from "./wait.ts";

Deno.test("a pause in work that never ends reads the sockets", async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  using client = await Deno.connect({ hostname: "127.0.0.1", port: listener.addr.port });
  using server = await listener.accept();
  const work = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
  let pauses = 0;
  for (let message = 0; message < 10; message++) {
    let isRead = false;
    void server.read(new Uint8Array(9)).then(() => isRead = true);
    await client.write(Uint8Array.of(1));
    for (; !isRead; pauses++) {
      work();
      await yieldToIo(systemTimers);
    }
  }
  // A pause of one turn needs hundreds.
  assert.ok(pauses <= 100, `${pauses} pauses for 10 messages`);
});
