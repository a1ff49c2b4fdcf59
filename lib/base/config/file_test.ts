import assert from "node:assert/strict";
import { formatConfigError } from "./config_error.ts";
import { readSettingsFile } from "./file.ts";

const errorsOf = (content: string) =>
  readSettingsFile("f.yaml", content).errors.map(formatConfigError);

Deno.test("a file without settings is valid", () => {
  for (const content of ["", "# nothing\n", "---\n", "cluster:\n  # election_timeout_ms: 1\n"]) {
    const result = readSettingsFile("f.yaml", content);
    assert.deepEqual([result.values.size, result.errors], [0, []], content);
  }
});

Deno.test("values have their YAML type and the name of the file", () => {
  const result = readSettingsFile("f.yaml", "cluster:\n  snapshot_interval: 5\n");
  assert.deepEqual([...result.values], [["cluster.snapshot_interval", {
    value: 5,
    source: { kind: "file", name: "f.yaml" },
  }]]);
});

Deno.test("an unknown key suggests a similar key of the section", () => {
  assert.deepEqual(errorsOf("cluster: {hartbeat_interval_ms: 5}"), [
    "cluster.hartbeat_interval_ms = 5 (file f.yaml): unknown key; " +
    "did you mean cluster.heartbeat_interval_ms?",
  ]);
});

Deno.test("a key in the wrong section suggests the right one", () => {
  assert.match(
    errorsOf("grpc: {snapshot_interval: 5}")[0] ?? "",
    /did you mean cluster\.snapshot_i/,
  );
  assert.match(errorsOf("max_per_stage: 5")[0] ?? "", /did you mean buffer\.max_per_stage\?/);
});

Deno.test("an unknown section suggests a similar one, if there is one", () => {
  assert.deepEqual(errorsOf("clutser: {}\nqwertyuiop: {}"), [
    "clutser (file f.yaml): unknown section; did you mean cluster?",
    "qwertyuiop (file f.yaml): unknown section",
  ]);
});

Deno.test("the file and its sections must be maps", () => {
  assert.deepEqual(errorsOf("- 1"), ["f.yaml = [1]: must be a map of sections"]);
  assert.deepEqual(errorsOf("just text"), ['f.yaml = "just text": must be a map of sections']);
  assert.deepEqual(errorsOf("cluster: [1]\ngrpc: 5"), [
    "cluster = [1] (file f.yaml): must be a map of keys",
    "grpc = 5 (file f.yaml): must be a map of keys",
  ]);
});

Deno.test("an error in invalid YAML has the line", () => {
  assert.match(
    errorsOf("cluster:\n  snapshot_interval: [1\nbuffer: 2")[0] ?? "",
    /invalid YAML.*line \d/,
  );
  assert.match(errorsOf("log:\n  level: info\n  level: warn")[0] ?? "", /duplicate.*line 3/i);
  assert.match(errorsOf("a: 1\n---\nb: 2")[0] ?? "", /invalid YAML/);
});

Deno.test("hostile files result in one short error", () => {
  const aliases = "a: &a [x, x]\n" +
    [..."bcdefghijklmnop"].map((c, i) => `${c}: &${c} [*${"abcdefghijklmno"[i]}, *a]`).join("\n");
  const hostile = [
    "[".repeat(100_000),
    "cluster: " + "{a: ".repeat(50_000),
    `cluster: {"\\n\\e": ${"9".repeat(5_000)}}`,
    `${"k".repeat(100_000)}: 1`,
    "cluster: {__proto__: {x: 1}}",
    "constructor: {x: 1}",
  ];
  for (const content of hostile) {
    const lines = errorsOf(content);
    assert.equal(lines.length, 1);
    assert.ok((lines[0] ?? "").length < 400 && !/\p{Cc}/u.test(lines[0] ?? ""), lines.join());
  }
  assert.equal(errorsOf(aliases).length, 16);
});

Deno.test("the length of a file is limited", () => {
  const fill = (length: number) => "#".padEnd(length, "x");
  assert.deepEqual(errorsOf(fill(262_144)), []);
  assert.deepEqual(errorsOf(fill(262_145)), [
    "f.yaml: is 262145 characters, the limit is 262144",
  ]);
});
