import assert from "node:assert/strict";
import { join } from "@std/path";
import { FEATURE_VERSION } from "../../lib/cluster/state/mod.ts";
import { declaredFeatures } from "./features.ts";
import { DIR, RELEASES } from "./release.ts";
import { ALIASES } from "../../lib/model/aliases/mod.ts";

/** A renamed option keeps its version, since it is stored under the name that 0.7.0 lists. */
function currentNames(feature: string): string[] {
  for (const { scopes, old, names } of RELEASES.at(-1) === "0.7.0" ? ALIASES : []) {
    const scope = scopes.find((it) => new RegExp(`^${it}\\.${old}\\b`).test(feature));
    if (scope === undefined) continue;
    const rest = feature.slice(`${scope}.${old}`.length);
    if (names.length > 1 && rest !== "") return [scope + rest];
    return names.map((name) => `${scope}.${name}${rest}`);
  }
  return [feature];
}

Deno.test("what the last release lacks declares a newer feature version, and the rest keeps its own", () => {
  const lines = Deno.readTextFileSync(join(DIR, RELEASES.at(-1)!, "features.txt")).trim().split(
    "\n",
  );
  const released = new Map(
    lines.flatMap((line) =>
      currentNames(line.replace(/^\d+ /, "")).map((name) => [name, parseInt(line)] as const)
    ),
  );
  const declared = declaredFeatures();
  for (const [name, since] of released) assert.equal(declared.get(name), since, name);
  for (const [name, since] of declared) {
    if (!released.has(name)) assert.equal(since, FEATURE_VERSION, `${name} is new: set its since`);
  }
});
