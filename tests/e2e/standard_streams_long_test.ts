// `-` in place of a file, as through `kubectl exec -i`.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROGRAM } from "../../scripts/program.ts";
import { TestNode, withNode, withTempDir } from "../support/nodes.ts";

const manifest = (spec: string) =>
  `{ apiVersion: conveyor.etl/v1, kind: Pipeline, metadata: { name: piped }, spec: { ${spec} } }`;
const HOOKS = manifest("source: { http: {} }, sink: { stdout: {} }");

async function pipe(input: string | Uint8Array<ArrayBuffer>, ...args: string[]) {
  const [program = "", ...flags] = PROGRAM.command;
  const child = new Deno.Command(program, {
    args: [...flags, ...args],
    cwd: PROGRAM.cwd,
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  await new Blob([input]).stream().pipeTo(child.stdin).catch(() => {});
  const { code, stdout: bytes, stderr } = await child.output();
  const decoder = new TextDecoder();
  return { code, bytes, stdout: decoder.decode(bytes), stderr: decoder.decode(stderr) };
}

Deno.test("a manifest is applied, saved and restored through pipes", () =>
  withTempDir(async (dataDir) => {
    await withNode(async ({ address }) => {
      assert.match((await pipe("", "apply", "-f", "-", "-s", address)).stderr, /is empty; .* -i/);
      assert.equal((await pipe(HOOKS, "apply", "--file", "-", "-s", address)).code, 0);
      const { bytes, stderr } = await pipe("", "backup", "save", "-", "-s", address);
      assert.match(stderr, /^saved revision \d+ to standard output/);
      assert.match((await pipe(bytes, "backup", "verify", "-")).stdout, /^standard input: ok/);
      assert.equal((await pipe(bytes.slice(0, -1), "restore", "-", "--data-dir", dataDir)).code, 1);
      assert.equal((await pipe(bytes, "restore", "-", "--data-dir", dataDir)).code, 0);
    });
    const node = await TestNode.start({ dataDir });
    const listed = await pipe("", "get", "pipelines", "-s", node.address).finally(() =>
      node.stop()
    );
    assert.match(listed.stdout, /piped/);
  }));

Deno.test("samples, reports and dead letters pass through pipes", () =>
  withTempDir(async (dir) => {
    await Deno.writeTextFile(join(dir, "p.yaml"), HOOKS);
    const test = ["test", "-f", join(dir, "p.yaml"), "--input", "-"];
    assert.match((await pipe("a,b\nx,y\n", ...test)).stdout, /{"a":"x","b":"y"}/);
    const expect = ["--expect", join(dir, "e.json"), "--update", "--junit", "-"];
    assert.match((await pipe('{"a":1}\n', ...test, ...expect)).stdout, /^<\?xml.*>\n$/s);
    const copy = ["copy", "-", join(dir, "o.jsonl"), "--read", "format=jsonl", "--rejects", "-"];
    const { stdout, stderr } = await pipe('{"a":1}\n{bad\n', ...copy);
    assert.match(JSON.parse(stdout).error, /^stdin:2: is not valid JSON/);
    assert.match(stderr, /1 delivered, 0 filtered, 1 dead/);
  }));

Deno.test("a stream has one reader and one writer", async () => {
  const job = manifest('source: { file: "-" }, sink: { stdout: {} }');
  assert.match((await pipe(job, "once", "-f", "-")).stderr, /--file and the source: only one/);
  assert.match((await pipe("", "test", "-f", "-", "--input", "-")).stderr, /only one can read/);
  const copy = await pipe("{}", "copy", "-", "-", "--read", "format=jsonl", "--rejects", "-");
  assert.match(copy.stderr, /a sink writes to standard output/);
});
