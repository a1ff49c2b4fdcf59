import assert from "node:assert/strict";
import { parseFlags } from "./parse_flags.ts";

const FLAGS = [{ name: "file", short: "f", value: "PATH" }, { name: "force" }];

function parse(...rawArgs: string[]): Record<string, unknown> {
  const errors: string[] = [];
  const onUnknownFlag = (name: string, message: string) => errors.push(`${name}: ${message}`);
  const { args, flagValues } = parseFlags(FLAGS, rawArgs, onUnknownFlag);
  return { args, ...Object.fromEntries(flagValues), errors };
}

Deno.test("arguments stay as they were typed, and a flag keeps all its values", () => {
  assert.deepEqual(parse("007", "-f", "1.0", "--force", "--file=b", "1e3", "--", "-f", "08"), {
    args: ["007", "1e3", "-f", "08"],
    file: ["1.0", "b"],
    force: [],
    errors: [],
  });
});

Deno.test("the name under which the parser collects arguments is an unknown flag", () => {
  assert.deepEqual(parse("a", "-_"), { args: ["a"], errors: ["-_: unknown flag"] });
});
