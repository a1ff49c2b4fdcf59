import assert from "node:assert/strict";
import { join } from "@std/path";
import npmPackage from "../../package.json" with { type: "json" };
import { filesBelow } from "../../scripts/files.ts";
import { ROOT } from "../../scripts/program.ts";
import { DENO_VERSION } from "./deno_version.ts";

const FOLDERS = [".ci", ".github", "config", "docs", "lib", "scripts", "tests"];
const TOP_FILES = ["README.md", "CONTRIBUTING.md", "SECURITY.md", "deno.json", "package.json"];
/** These files are about earlier releases. */
const HISTORY = /^(tests\/releases\/\d|docs\/upgrading\.md)/;

Deno.test("the package and all commands name the same version of Deno", () => {
  assert.equal(npmPackage.peerDependencies.deno, DENO_VERSION);
  const mentions = FOLDERS
    .flatMap((folder) => filesBelow(join(ROOT, folder)).map((file) => `${folder}/${file}`))
    .concat(TOP_FILES)
    .filter((file) => !HISTORY.test(file))
    .flatMap((file) => {
      const found = Deno.readTextFileSync(join(ROOT, file)).match(/\bdeno@\d+(\.\d+)*/g) ?? [];
      return found.map((mention) => `${file}: ${mention}`);
    });
  assert.deepEqual(mentions.filter((it) => !it.endsWith(`@${DENO_VERSION}`)), []);
  for (const file of ["README.md", ".ci/run", ".github/workflows/release.yml", "package.json"]) {
    assert.ok(mentions.includes(`${file}: deno@${DENO_VERSION}`), file);
  }
});
