import assert from "node:assert/strict";
import { join } from "../../../base/paths/mod.ts";
import { run } from "../fixtures_test.ts";

Deno.test("init writes a valid pipeline, and keeps one that has been changed", async () => {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-init-" });
  try {
    const folder = join(dir, "my shop");
    const path = join(folder, "pipelines", "orders.yaml");
    const { code, out } = await run(["init", folder]);
    assert.equal(code, 0);
    assert.ok(out.startsWith(`created ${path}\n`), out);
    assert.match(out, /cd ['"].*my shop['"]( &&|;) .* --node-id 1 --pipelines pipelines\n/);
    assert.deepEqual((await run(["validate", "-f", folder])).code, 0);
    const tested = await run(["test", "-f", folder, "--cases", join(folder, "tests")]);
    assert.deepEqual([tested.code, tested.out], [0, "ok      orders/vat\n"]);

    await Deno.writeTextFile(path, "changed");
    assert.match((await run(["init", folder])).out, /^kept /);
    assert.equal(await Deno.readTextFile(path), "changed");

    const { code: failure, err } = await run(["init", path]);
    assert.equal(failure, 1);
    assert.match(err, /^cannot write to .*orders\.yaml: /);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
});
