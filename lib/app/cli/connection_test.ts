import assert from "node:assert/strict";
import { readConnection } from "./connection.ts";

Deno.test("a token may end with a line break, and an invalid one is not printed", () => {
  const read = (token: string) =>
    readConnection(new Map(), { env: { CONVEYOR_TOKEN: token }, readFile: () => undefined });
  assert.equal(read("secret\r\n").token, "secret");
  const message = "--token: must be one word of printable ASCII characters";
  assert.throws(() => read("secret\nsecret"), { message });
});
