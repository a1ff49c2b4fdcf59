import assert from "node:assert/strict";
import { join } from "@std/path";
import { STEP_KINDS } from "../command.ts";
import { run } from "../fixtures_test.ts";
import { LANGUAGES } from "../flags.ts";
import { createProject } from "../starters/project.ts";

Deno.test("new writes a project with a short function, and never overwrites one", async () => {
  const dir = await Deno.makeTempDir({ prefix: "conveyor new-" });
  const vat = join(dir, "vat");
  try {
    const { code, out } = await run(["new", "transform", vat]);
    assert.equal(code, 0);
    const python = Deno.build.os === "windows" ? ".venv\\Scripts\\python" : ".venv/bin/python";
    assert.ok(out.includes(`\n  ${python} transform.py\n`), out);
    assert.match(out, /cd ['"].*vat['"]\n/);
    assert.match(out, /apply -f ['"].*vat.pipeline\.yaml['"]\n/);
    const text = await Deno.readTextFile(join(vat, "transform.py"));
    assert.ok(text.trimEnd().split("\n").length <= 10, text);
    assert.equal((await run(["validate", "-f", vat])).code, 0);

    const again = await run(["new", "transform", vat]);
    assert.deepEqual([again.code, again.err], [1, `${vat} exists; choose another folder\n`]);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
});

Deno.test("new fills every template, and its pipeline is valid for names that are keywords", async () => {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-new-" });
  try {
    for (const [index, language] of LANGUAGES.entries()) {
      for (const kind of STEP_KINDS) {
        const name = ["null", "True", "package", "My-import"][index]!;
        const { files } = createProject(kind, name, language);
        for (const [file, text] of files) assert.doesNotMatch(text, /\{\{\w+\}\}/, file);
        assert.ok([...files.values()][0]!.includes(`("${name}", `));
        const manifest = join(dir, "pipeline.yaml");
        await Deno.writeTextFile(manifest, files.get("pipeline.yaml")!);
        const { code, err } = await run(["validate", "-f", manifest]);
        assert.equal(code, 0, err);
      }
    }
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
});

Deno.test("new refuses names that are not simple, and unknown languages", async () => {
  const { code, err } = await run(["new", "sink", "x y"]);
  assert.equal(code, 2);
  assert.match(err, /^the name of the service must be a letter, then up to 62 .*, got "x y"/);
  const { err: unknown } = await run(["new", "sink", "x", "--lang", "pyton"]);
  assert.match(unknown, /^--lang: must be one of python, typescript, go, java, got "pyton"; did/);
});
