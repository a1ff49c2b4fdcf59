import assert from "node:assert/strict";
import { findBundledPackages } from "../../scripts/notices/bundled_packages.ts";
import { ROOT } from "../../scripts/program.ts";
import { runCommand } from "../support/nodes.ts";
import { binaryUnderTest } from "./binary.ts";
import { assertNotices } from "./notices.ts";

Deno.test("the binary prints a notice for every bundled package, and none for those of tests", async () => {
  const result = await runCommand([binaryUnderTest(), "licenses"], { cwd: "/" });
  assertNotices(result);
  const [, ...parts] = result.stdout.split(/^={80}$/m);
  for (const { name, version, license } of await findBundledPackages(ROOT)) {
    const at = parts.findIndex((it) => it.includes(`\n${name} ${version} (${license})\n`));
    assert.match(
      parts[at + 1] ?? "",
      /permission|Apache License|Redistribution|free and unencumbered/i,
      name,
    );
    assert.ok(at >= 0 && license !== undefined, name);
  }
  // The build copies a file of this package, beside the bundle.
  assert.match(result.stdout, /^@platformatic\/wasm-utils /m);
  assert.doesNotMatch(result.stdout, /^(fast-check|playwright-core|postgres) \d/m);
});
