import assert from "node:assert/strict";
import { MANIFEST_LIMITS } from "../../../../base/mod.ts";
import { MANIFESTS, run, withFiles } from "../../fixtures_test.ts";

Deno.test("validate reports errors with their location", () =>
  withFiles(MANIFESTS, async (dir) => {
    assert.deepEqual(await run(["validate", "-f", dir]), {
      code: 0,
      out: "valid: 1 source, 1 transform, 2 sinks, 1 pipeline\n",
      err: "",
    });
    const alone = await run(["validate", "-f", `${dir}/pipelines`]);
    assert.equal(alone.code, 1);
    assert.equal(alone.out, "");
    assert.deepEqual(alone.err.replaceAll(dir, "DIR").split("\n"), [
      "DIR/pipelines/clean.yml:8: spec.source: Source orders not found in namespace default",
      "DIR/pipelines/clean.yml:9: spec.steps[0]: Transform mask not found in namespace default; write " +
      "the built-in step as { mask: {} }, with its options",
      "DIR/pipelines/clean.yml:10: spec.sink: Sink warehouse not found in namespace default",
      "DIR/pipelines/clean.yml:11: spec.dlq.sink: Sink rejected not found in namespace default",
      "4 errors",
      "",
    ]);
    const json = JSON.parse((await run(["validate", "-f", `${dir}/pipelines`, "-o", "json"])).out);
    assert.equal(json.valid, false);
    assert.deepEqual(json.errors[0], {
      file: `${dir}/pipelines/clean.yml`,
      line: 8,
      path: "spec.source",
      message: "Source orders not found in namespace default",
    });
  }));

Deno.test("the number of listed errors is limited, and the others are counted", () =>
  withFiles({ "a.yaml": "---\n1\n".repeat(MANIFEST_LIMITS.errors + 1) }, async (dir) => {
    const lines = (await run(["validate", "-f", dir])).err.trimEnd().split("\n");
    assert.equal(lines.length, MANIFEST_LIMITS.errors + 2);
    assert.deepEqual(lines.slice(-2), ["and 1 more", `${MANIFEST_LIMITS.errors + 1} errors`]);
  }));

Deno.test("validate checks the size of the encoded pipeline", () =>
  withFiles(MANIFESTS, async (dir) => {
    const transform = (name: string, values: number) => {
      const config = Array.from({ length: values }, (_, i) => `k${i}: ${"x".repeat(60_000)}`);
      return `apiVersion: conveyor.etl/v1
kind: Transform
metadata: {name: ${name}}
spec: {grpc: {endpoint: "${name}:1"}, config: {${config.join(", ")}}}`;
    };
    const clean = `${dir}/pipelines/clean.yml`;
    const text = await Deno.readTextFile(clean);
    await Deno.writeTextFile(clean, text.replace("[mask]", "[mask, one, two]"));
    await Deno.writeTextFile(`${dir}/one.yaml`, transform("one", 9));
    await Deno.writeTextFile(`${dir}/two.yaml`, transform("two", 8));
    assert.equal((await run(["validate", "-f", dir])).code, 0);
    await Deno.writeTextFile(`${dir}/two.yaml`, transform("two", 9));
    const { code, err } = await run(["validate", "-f", dir]);
    assert.equal(code, 1);
    assert.match(
      err,
      /clean\.yml:1: pipeline is 108\d+ bytes, the limit is 1048576/,
    );
  }));

Deno.test("files without manifests are an error", () =>
  withFiles({ "empty.yaml": "# nothing yet\n" }, async (dir) => {
    const { code, err } = await run(["validate", "-f", `${dir}/empty.yaml`]);
    assert.equal(code, 1);
    assert.match(
      err,
      /empty\.yaml: no manifests; ".* task cli init" writes a first one\n$/,
    );
  }));
