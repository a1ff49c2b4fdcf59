import assert from "node:assert/strict";
import { posix, win32 } from "node:path";
import * as fc from "fast-check";
import { looseKey, pathRules } from "./mod.ts";

const linux = pathRules("linux", () => "/home/ann");
const mac = pathRules("darwin", () => "/Users/ann");
const windows = pathRules("windows", () => "C:\\jobs");
const RUNS = { seed: Number(Deno.env.get("PROPERTY_SEED") ?? 1), numRuns: 500 };

const names = fc.array(fc.constantFrom("a", "b.csv", "c d", ".", "..", "x=1"), { maxLength: 4 });
const pathsFrom = (roots: string[], separators: string[]) =>
  fc.tuple(fc.constantFrom(...roots), names, fc.constantFrom(...separators))
    .map(([root, parts, separator]) => root + parts.join(separator));

Deno.test("on Linux, paths are those of POSIX, and a backslash is part of a name", async () => {
  const path = pathsFrom(["", "/", "//", "C:\\"], ["/", "//", "\\"]);
  await fc.assert(
    fc.property(path, path, (a, b) => {
      const from = posix.resolve("/home/ann", a);
      const to = posix.resolve("/home/ann", b);
      assert.equal(linux.toSlashes(a), a);
      assert.equal(linux.join(a, b), posix.join(a, b));
      assert.equal(linux.resolve(a, b), posix.resolve(from, b));
      assert.equal(linux.relative(a, b), posix.relative(from, to));
    }),
    RUNS,
  );
});

Deno.test("on Windows, paths lead where those of Node do", async () => {
  const roots = ["", "\\", "C:\\", "D:/", "\\\\nas\\data\\", "//nas/other/"];
  const path = pathsFrom(roots, ["/", "\\"]);
  await fc.assert(
    fc.property(path, path, (a, b) => {
      const from = win32.resolve("C:\\jobs", a);
      const to = win32.resolve("C:\\jobs", b);
      assert.equal(windows.toNative(windows.resolve(a, b)), win32.resolve(from, b));
      assert.equal(windows.toNative(windows.dirname(from)), win32.dirname(from));
      assert.equal(windows.toNative(windows.resolve(a, windows.relative(a, b))), to);
      assert.ok(!windows.join(a, b).includes("\\"));
    }),
    RUNS,
  );
});

Deno.test("every spelling of Windows gets slashes and its root", () => {
  for (
    const [typed, path, root] of [
      ["lake\\o.parquet", "lake/o.parquet", ""],
      ["out\\", "out/", ""],
      ["D:\\a.csv", "D:/a.csv", "D:/"],
      ["\\in\\a.csv", "/in/a.csv", "/"],
      ["\\\\nas\\data\\*.csv", "//nas/data/*.csv", "//nas/data/"],
      ["\\\\nas\\data", "//nas/data", "//nas/data/"],
      ["\\\\?\\D:\\a.csv", "D:/a.csv", "D:/"],
      ["\\\\?\\UNC\\nas\\data\\a.csv", "//nas/data/a.csv", "//nas/data/"],
      ["/D:/shop.db", "D:/shop.db", "D:/"],
    ] as const
  ) assert.deepEqual([windows.toSlashes(typed), windows.rootOf(typed)], [path, root]);
  assert.equal(windows.join("\\\\nas\\data", "..", "a.csv"), "//nas/data/a.csv");
  assert.equal(windows.basename("D:\\in\\a.csv", ".csv"), "a");
  assert.deepEqual(["\\\\nas\\data", "D:\\a", "a"].map(windows.isOnShare), [true, false, false]);
  assert.equal(windows.extname("in.d\\a"), "");
});

Deno.test("no spelling of Windows leads out of a folder, or hides that a path is in it", () => {
  for (
    const path of ["in", "IN\\a", "c:/JOBS/in/", "\\\\?\\C:\\jobs\\in\\a", "x\\..\\in", "C:in"]
  ) {
    assert.ok(windows.isBelow(path, "C:\\jobs\\in"), path);
  }
  for (
    const path of ["in\\..\\a", "in2", "D:\\jobs\\in", "\\\\jobs\\in\\a", "..\\..\\..\\in", "D:in"]
  ) {
    assert.ok(!windows.isBelow(path, "C:\\jobs\\in"), path);
  }
  assert.ok(windows.isBelow("//NAS/Data/a", "\\\\nas\\data"));
  assert.ok(!windows.isBelow("//nas/data2/a", "\\\\nas\\data"));
  assert.ok(!windows.isBelow("D:\\a.csv", "/"));
  assert.ok(!windows.isBelow("strasse/a", "straße"));
  assert.ok(![linux, mac].some(({ isBelow }) => isBelow("IN/a", "in")));
});

Deno.test("each system has its own equal names", () => {
  const composed = "Umsätze".normalize("NFC");
  const decomposed = composed.normalize("NFD");
  const systems = [linux, mac, windows];
  assert.deepEqual(systems.map((it) => it.isSamePath("Köln", "./KÖLN")), [false, true, true]);
  assert.deepEqual(systems.map((it) => it.isSamePath(composed, decomposed)), [false, true, false]);
  const match = (a: string, b: string) => systems.map((it) => it.matchKey(a) === it.matchKey(b));
  assert.deepEqual(match("b.csv", "B.CSV"), [false, false, true]);
  assert.deepEqual(match(composed, decomposed), [false, true, false]);
  assert.equal(looseKey(composed), looseKey(decomposed.toUpperCase()));
  assert.equal(looseKey("Straße"), looseKey("STRASSE"));
});

Deno.test("Windows refuses the names that it would change or hide", () => {
  const refused = ["10:30.csv", "a.yaml::$DATA", "Inc./a", "a ", "a?", "NUL", "in/com1.csv", "a|b"];
  for (const path of refused) {
    assert.match(windows.refusePath(path) ?? "", /^has the name ".*", which .*Windows/, path);
    assert.equal(linux.refusePath(path) ?? mac.refusePath(path), undefined);
  }
  for (const path of ["D:\\a.csv", "..\\.\\a b.csv", "\\\\nas\\c$\\a", "console.csv", "a=%2E/b"]) {
    assert.equal(windows.refusePath(path), undefined, path);
  }
});

Deno.test("the URL of a file has no host", () => {
  assert.equal(linux.toFileUrl("a b#.db"), "file:///home/ann/a%20b%23.db");
  assert.equal(windows.toFileUrl("a b.db"), "file:///C:/jobs/a%20b.db");
  assert.equal(windows.toFileUrl("\\\\nas\\data\\a.db"), "file:////nas/data/a.db");
});
