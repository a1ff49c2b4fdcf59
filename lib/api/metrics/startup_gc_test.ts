import assert from "node:assert/strict";
import { V8_FLAGS } from "../../../scripts/package/deno_flags.ts";
import { runDeno } from "../../../tests/support/nodes.ts";

/** Prints whether an unreachable object is freed. */
const PROGRAM = `
import { collectStartupGarbage } from "${import.meta.resolve("./startup_gc.ts")}";
const garbage = new WeakRef({});
// A new WeakRef keeps its target until the end of the turn.
await new Promise((resolve) => setTimeout(resolve));
collectStartupGarbage();
console.log(garbage.deref() === undefined);
`;

Deno.test("garbage is freed with the V8 flags of a node, and the call works without them", async () => {
  const withFlags = await runDeno(["eval", `--v8-flags=${V8_FLAGS}`, PROGRAM]);
  assert.equal(withFlags.stdout, "true\n", withFlags.stderr);
  const without = await runDeno(["eval", PROGRAM]);
  assert.equal(without.code, 0, without.stderr);
});
