import assert from "node:assert/strict";
import { lineWriter } from "./mod.ts";

Deno.test("a line is written completely by a target that accepts parts", () => {
  const written: number[] = [];
  const write = lineWriter({
    writeSync(bytes) {
      written.push(...bytes.subarray(0, 3));
      return Math.min(3, bytes.length);
    },
  });
  write("grüße\n");
  assert.equal(new TextDecoder().decode(new Uint8Array(written)), "grüße\n");
});

Deno.test("write errors are ignored", () => {
  let calls = 0;
  const write = lineWriter({
    writeSync() {
      calls++;
      throw new Error("broken pipe");
    },
  });
  write("a\n");
  write("b\n");
  assert.equal(calls, 2);
});
