import assert from "node:assert/strict";
import { join } from "@std/path";
import { FEATURE_VERSION } from "../../lib/cluster/state/mod.ts";
import { declaredFeatures, OLDEST } from "./features.ts";
import { DIR, RELEASES } from "./release.ts";

/** The changelog names what to use instead. */
const REMOVED = /\.loadChecks = warn$/;

Deno.test("what the last release lacks declares a newer feature version, and the rest keeps its own", () => {
  const lines = Deno.readTextFileSync(join(DIR, RELEASES.at(-1)!, "features.txt")).trim().split(
    "\n",
  );
  const released = new Map(lines.map((line) => [line.replace(/^\d+ /, ""), parseInt(line)]));
  const declared = declaredFeatures();
  for (const [name, since] of released) {
    if (REMOVED.test(name)) continue;
    assert.equal(declared.get(name), Math.max(since, OLDEST), name);
  }
  for (const [name, since] of declared) {
    if (!released.has(name)) assert.equal(since, FEATURE_VERSION, `${name} is new: set its since`);
  }
});
