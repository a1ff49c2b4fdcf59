import assert from "node:assert/strict";
import { basename, dirname, looseKey } from "../../../base/paths/mod.ts";
import { withFolder } from "../../../steps/fixtures_test.ts";
import { DISK_PROBE, type NameProbe } from "./name_probe.ts";
import { areTwins, NameTwins } from "./name_twins.ts";
import { TargetPaths } from "./target_paths.ts";

const COMPOSED = "Köln".normalize("NFC");
const DECOMPOSED = COMPOSED.normalize("NFD");

/** A file system with these paths. `keyOf` says which names it takes as one, and `store` how it lists them. */
function fakeDisk(paths: string[], keyOf = looseKey, store = (name: string) => name): NameProbe {
  return {
    exists: (path) => Promise.resolve(paths.some((it) => keyOf(it) === keyOf(path))),
    list: (folder) =>
      Promise.resolve(
        paths.filter((it) => keyOf(dirname(it)) === keyOf(folder)).map((it) => basename(it)),
      ),
    takesAsEqual: (_, a, b) => Promise.resolve(keyOf(a) === keyOf(b)),
    findStoredName: (_, name) => Promise.resolve(store(name)),
  };
}

/** Returns a function that gives "ok" or the refusal for a value at each `*` of the template. */
function sinkFor(template: string, disk: NameProbe) {
  const sample = (value: string) => template.replaceAll("*", value);
  const files = { resolve: (path: string) => Promise.resolve(path) };
  const paths = new TargetPaths({ fixed: undefined, sample }, files, new NameTwins(disk));
  return (value: string) => paths.resolve(sample(value)).then(() => "ok", (error) => error.message);
}

Deno.test("of two values that would share a file or folder, the later one is refused", async () => {
  for (
    const [template, names] of [
      ["out/*.csv", "out/BERLIN.csv and out/Berlin.csv"],
      ["lake/city=*/o.parquet", "lake/city=BERLIN and lake/city=Berlin"],
    ] as const
  ) {
    const write = sinkFor(template, fakeDisk([]));
    const results = await Promise.all(["Berlin", "BERLIN", "Bonn", "Berlin", "BERLIN"].map(write));
    assert.deepEqual(results.map((it) => it.split(" are one name")[0]), [
      "ok",
      names,
      "ok",
      "ok",
      names,
    ]);
    assert.equal(await write(COMPOSED), "ok");
    assert.match(await write(DECOMPOSED), /are one name/);
  }
});

Deno.test("a value that is on disk from an earlier run keeps its folder", async () => {
  const write = sinkFor("lake/city=*/o.parquet", fakeDisk(["lake/city=Berlin"]));
  const [other, same] = await Promise.all(["BERLIN", "Berlin"].map(write));
  assert.match(other, /^lake\/city=BERLIN and lake\/city=Berlin are one name/);
  assert.equal(same, "ok");
});

Deno.test("a file system that distinguishes two values takes both", async () => {
  const write = sinkFor("out/*.csv", fakeDisk(["out/Berlin.csv"], String));
  for (const value of ["BERLIN", "Berlin", "berlin", COMPOSED, DECOMPOSED]) {
    assert.equal(await write(value), "ok");
  }
});

Deno.test("the names without values can be spelled in another way than on disk", async () => {
  const disk = fakeDisk(["Lake", "Lake/city=Bonn", "Lake/city=Bonn/O.parquet"]);
  assert.equal(await sinkFor("lake/city=*/o.parquet", disk)("Bonn"), "ok");
});

Deno.test("a name that the file system has decomposed is not the twin of its own value", async () => {
  const paths = [`out/${DECOMPOSED}.csv`];
  const decomposing = fakeDisk(paths, looseKey, (name) => name.normalize("NFD"));
  assert.equal(await sinkFor("out/*.csv", decomposing)(COMPOSED), "ok");
  assert.match(await sinkFor("out/*.csv", fakeDisk(paths))(COMPOSED), /are one name/);
});

Deno.test("the probe agrees with this file system, and leaves nothing behind", () =>
  withFolder(async (folder) => {
    const answer = await areTwins(`${folder}/new/A/b.csv`, `${folder}/new/a/B.csv`);
    assert.deepEqual(await DISK_PROBE.list(folder), []);
    await Deno.writeTextFile(`${folder}/A`, "");
    assert.equal(answer, await DISK_PROBE.exists(`${folder}/a`));
    assert.ok(await DISK_PROBE.takesAsEqual(folder, "a", "a"));
    assert.ok(!await DISK_PROBE.takesAsEqual(folder, "a", "b"));
  }));
