import assert from "node:assert/strict";
import { FLAGS } from "./flags.ts";
import { runHelp } from "./help.ts";
import { SECTIONS, SETTINGS } from "./settings.ts";

Deno.test("the help lists every flag and every setting", () => {
  const text = runHelp();
  for (const { name, short, help } of FLAGS) {
    assert.ok(text.includes(`--${name}`) && text.includes(help), name);
    if (short !== undefined) assert.ok(text.includes(`-${short}, --${name}`));
  }
  for (const { path, allowed } of SETTINGS) {
    assert.ok(text.includes(path) && text.includes(allowed), path);
  }
  const maxWidth = Math.max(...text.split("\n").map((line) => line.length));
  assert.ok(maxWidth <= 140, `${maxWidth} columns`);
});

Deno.test("every section, setting and flag has a description", () => {
  for (const { name, description } of SECTIONS) assert.match(description, /^[A-Z].*\.$/s, name);
  for (const { path, description, details, allowed } of SETTINGS) {
    assert.match(description, /^[A-Z].*[^.]$/, path);
    assert.match(details, /^$|^[A-Z].*\.$/s, path);
    assert.notEqual(allowed, "", path);
  }
  for (const { name, help } of FLAGS) assert.notEqual(help, "", name);
});

Deno.test("flags refer to existing settings, and their short names are unique", () => {
  const paths = SETTINGS.map((setting) => setting.path);
  for (const { name, setting } of FLAGS) {
    if (setting !== undefined) assert.ok(paths.includes(setting), name);
  }
  const shortNames = FLAGS.flatMap((flag) => flag.short ?? []);
  assert.equal(new Set(shortNames).size, shortNames.length);
});
