import assert from "node:assert/strict";
import { formatConfigError } from "./config_error.ts";
import { readFlags } from "./flags.ts";

const errorsOf = (...args: string[]) => readFlags(args).errors.map(formatConfigError);
const valuesOf = (...args: string[]) =>
  Object.fromEntries([...readFlags(args).values].map(([path, { value }]) => [path, value]));

Deno.test("flags accept all common notations", () => {
  for (const args of [["--node-id", "3"], ["--node-id=3"], ["-n", "3"], ["-n3"], ["-n=3"]]) {
    assert.deepEqual(valuesOf(...args), { "node.id": 3 }, args.join(" "));
    assert.deepEqual(errorsOf(...args), []);
  }
  assert.deepEqual(valuesOf("-l", "a:1", "--raft-addr", "b:2", "--peers=c:3,d:4"), {
    "node.listen_addr": "a:1",
    "node.raft_addr": "b:2",
    "node.peers": ["c:3", "d:4"],
  });
  assert.deepEqual(valuesOf("--data-dir", "", "--peers", " "), {
    "node.data_dir": "",
    "node.peers": [],
  });
  assert.equal(readFlags(["-c", "x.yaml"]).configFile, "x.yaml");
});

Deno.test("the value of a string setting is not converted to a number", () => {
  assert.deepEqual(valuesOf("--data-dir", "007"), { "node.data_dir": "007" });
  assert.equal(readFlags(["--config=5"]).configFile, "5");
});

Deno.test("an unknown flag suggests a similar one, if there is one", () => {
  assert.deepEqual(errorsOf("--listen-adr", "x"), [
    "--listen-adr: unknown flag; did you mean --listen-addr?",
  ]);
  assert.deepEqual(errorsOf("--zzzzzzzzzz=1", "-q"), [
    "--zzzzzzzzzz: unknown flag",
    "-q: unknown flag",
  ]);
  assert.deepEqual(errorsOf("--no-help"), ["--no-help: unknown flag; did you mean --help?"]);
  assert.deepEqual(errorsOf("--node-id.x=1"), [
    "--node-id.x: unknown flag; did you mean --node-id?",
  ]);
});

Deno.test("arguments that are not flags are errors, before and after --", () => {
  assert.deepEqual(errorsOf("one", "--", "two", "--three"), [
    '"one": unexpected argument',
    '"two": unexpected argument',
    '"--three": unexpected argument',
  ]);
});

Deno.test("a flag without a value is an error", () => {
  for (const args of [["--peers"], ["--peers", "--data-dir", "x"], ["--peers", "--", "a:1"]]) {
    assert.match(errorsOf(...args)[0] ?? "", /^--peers: requires a value: --peers HOST:PORT/);
    assert.ok(!("node.peers" in valuesOf(...args)));
  }
  assert.match(errorsOf("-c")[0] ?? "", /^--config: requires a value/);
  assert.equal(readFlags(["-c", "-h"]).configFile, undefined);
});

Deno.test("unusual arguments result in one short error", () => {
  const unusual = [
    "--__proto__=1",
    "--constructor",
    "-",
    "---",
    "--=",
    "-=",
    "\n",
    "--" + "x".repeat(9999),
  ];
  for (const arg of unusual) {
    const lines = errorsOf(arg);
    assert.equal(lines.length, 1, `${arg}: ${lines.join("; ")}`);
    assert.ok((lines[0] ?? "").length < 200 && !/\p{Cc}/u.test(lines[0] ?? ""), lines.join());
  }
});
