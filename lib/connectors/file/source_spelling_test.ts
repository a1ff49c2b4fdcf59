import assert from "node:assert/strict";
import { matchKey } from "../../base/paths/mod.ts";
import { pathRules } from "../../base/paths/rules/mod.ts";
import { wouldRead } from "../../formats/files/path_patterns.ts";
import { excluding, excludingFolders } from "./exclusions.ts";
import { testRuns } from "./follow/fixtures_test.ts";
import { toStep, toWalks } from "./pattern_steps.ts";

const linux = pathRules("linux", () => "/reports [2027]");
const mac = pathRules("darwin", () => "/jobs");
const windows = pathRules("windows", () => "C:\\jobs");
const DECOMPOSED = "Umsätze-1.csv".normalize("NFD");

Deno.test("a pattern starts at its drive or share", () => {
  const walksOf = (pattern: string) =>
    toWalks(pattern, windows).map(({ start, steps }) => [
      start,
      ...steps.map((it) => it.kind === "name" ? it.text : "**"),
    ]);
  assert.deepEqual(walksOf("D:/in/**/*.csv"), [["D:/", "in", "**", "*.csv"]]);
  assert.deepEqual(walksOf("//nas/data/*.csv"), [["//nas/data/", "*.csv"]]);
  assert.deepEqual(walksOf("{D:,/in,in}/*"), [["D:/", "*"], ["/", "in", "*"], [".", "in", "*"]]);
});

Deno.test("a name matches as with the system's own wildcards, and nearly on other systems", () => {
  const match = (pattern: string, name: string) =>
    [linux, mac, windows].map((paths) => {
      const step = toStep(pattern, paths);
      return step.kind === "name" && step.match(name);
    });
  assert.deepEqual(match("*.csv", "B.CSV"), ["nearly", "nearly", "yes"]);
  assert.deepEqual(match("Umsätze-*".normalize("NFC"), DECOMPOSED), ["nearly", "yes", "nearly"]);
  assert.deepEqual(match("[[:digit:]]?.csv", "1a.csv"), ["yes", "yes", "yes"]);
  assert.deepEqual(match("*.csv", "b.tsv"), ["no", "no", "no"]);
});

Deno.test("exclusions and the check for loops take every spelling of Windows", () => {
  const isExcluded = excluding(["in\\sub\\*", "*.tmp", "\\\\nas\\data\\old"], windows);
  for (const path of ["in/sub/a.csv", "c:/jobs/IN/Sub/a.csv", "in/A.TMP", "//nas/data/old/a.csv"]) {
    assert.ok(isExcluded(path), path);
  }
  for (const path of ["in/a.csv", "D:/jobs/in/sub/a.csv"]) assert.ok(!isExcluded(path), path);
  assert.ok(excludingFolders(["in\\sub\\*"], windows)("in/sub"));
  assert.ok(wouldRead("in\\*.csv", "c:/jobs/IN/out.CSV", windows));
  assert.ok(!wouldRead("in\\*.csv", "D:/jobs/in/out.csv", windows));
});

Deno.test("brackets in the working directory are no wildcard", () => {
  assert.ok(excluding(["in/sub/*"], linux)("in/sub/a.csv"));
  assert.ok(wouldRead("in/*.csv", "in/out.csv", linux));
});

for (const follow of [true, false]) {
  const how = follow ? "with follow" : "without follow";

  testRuns(`a file or folder in another spelling is read or refused, ${how}`, async (runs) => {
    runs.append({ "in-1/a.csv": "1\n", "in-1/B.CSV": "2\n", "IN-2/c.csv": "3\n" });
    const reading = runs.read("in-*/*.csv", { follow });
    if (matchKey("A") === "a") return assert.deepEqual((await reading).sort(), ["1", "2", "3"]);
    await assert.rejects(reading, /IN-2\/, .*in-1\/B.CSV are not read, since the pattern differs/);
  });

  testRuns(
    `a file in another spelling that is excluded or matched is not named, ${how}`,
    async (runs) => {
      runs.append({ "a.csv": "1\n", "b.Csv": "2\n", "old.CSV": "3\n" });
      const options = { follow, path: [runs.at("*.csv"), runs.at("*.Csv")], exclude: ["old.*"] };
      assert.deepEqual([(await runs.read("", options)).sort(), runs.reports], [["1", "2"], []]);
    },
  );
}

testRuns("a folder with brackets in its name matches only itself", async (runs) => {
  runs.append({ "e [1]/a.csv": "1\n", "e 1/a.csv": "2\n", "e 3/a.csv": "3\n" });
  assert.deepEqual(await runs.read("e [1]/*.csv", { follow: false }), ["1"]);
  assert.deepEqual((await runs.read("e [13]/*.csv", { follow: false })).sort(), ["2", "3"]);
});

testRuns("a wildcard skips recycle bins", async (runs) => {
  runs.append({ "a.csv": "1\n", "$RECYCLE.BIN/S-1/$R1.csv": "2\n", "#recycle/a.csv": "3\n" });
  assert.deepEqual(await runs.read("**/*.csv", { follow: false }), ["1"]);
  assert.deepEqual(await runs.read("#recycle/*.csv", { follow: false }), ["3"]);
});

testRuns("a wildcard does not skip a folder whose check has failed", async (runs) => {
  runs.append({ "a.csv": "1\n", "deep/b.csv": "2\n" });
  const realPath = Deno.realPath;
  Deno.realPath = (path) =>
    String(path).endsWith("deep") ? Promise.reject(new Error("I/O error")) : realPath(path);
  try {
    await assert.rejects(
      runs.read("**/*.csv", { follow: false }),
      /cannot list .*deep: .*I\/O error/,
    );
  } finally {
    Deno.realPath = realPath;
  }
});
