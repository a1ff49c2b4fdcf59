import assert from "node:assert/strict";
import { join } from "@std/path";
import { withTempDir } from "../../tests/support/nodes.ts";
import type { BundledPackage } from "./bundled_packages.ts";
import { formatNotices } from "./notices.ts";

const TERMS = "Permission is hereby granted … DEALINGS IN THE SOFTWARE.";

function createPackage(dir: string, name: string, files: Record<string, string>): BundledPackage {
  const folder = join(dir, name);
  Deno.mkdirSync(folder);
  for (const [file, text] of Object.entries({ "index.js": "", ...files })) {
    Deno.writeTextFileSync(join(folder, file), text);
  }
  const modules = [join(folder, "index.js")];
  return { name, version: "1.0.0", license: "MIT", author: "Ada", folder, modules };
}

Deno.test("a notice comes from the license files, the README or the comments of a package", () =>
  withTempDir((dir) => {
    const text = formatNotices([
      createPackage(dir, "files", { "license.md": `Copyright A\n${TERMS}`, NOTICE: "Made by B" }),
      createPackage(dir, "readme", { "README.md": "# x\n## License\n\nCopyright C\n## Usage\n" }),
      createPackage(dir, "deno-std", { "index.js": "// Copyright D. MIT license.\nlet x;" }),
    ]);
    assert.match(text, /^files 1\.0\.0 \(MIT\)\n=+\n\nMade by B\n\nCopyright A\n/m);
    assert.match(text, /^readme 1\.0\.0 \(MIT\)\n=+\n\nCopyright C\n\n=/m);
    assert.ok(text.endsWith(`: Ada\nCopyright D. MIT license.\n\n${TERMS}\n`), text);
    return Promise.resolve();
  }));

Deno.test("a bundled package without a notice fails the build", () =>
  withTempDir((dir) => {
    const licensed = createPackage(dir, "licensed", { LICENSE: TERMS });
    const cases = { bare: {}, empty: { LICENSE: "\n" }, named: { README: "# License\nMIT" } };
    for (const [name, files] of Object.entries(cases)) {
      assert.throws(
        () => formatNotices([licensed, createPackage(dir, name, files)]),
        new RegExp(`${name} 1.0.0 is bundled, but has no license text`),
      );
    }
    return Promise.resolve();
  }));
