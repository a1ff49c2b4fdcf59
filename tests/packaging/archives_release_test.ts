// The downloads of a release, and the commands of the manual that install them.

import assert from "node:assert/strict";
import { join } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import { archiveName, writeArchives } from "../../scripts/compile/archives.ts";
import { filesBelow } from "../../scripts/files.ts";
import { run } from "../support/commands.ts";
import { needs } from "../support/needs/mod.ts";
import { type CommandResult, ROOT, runCommand, runDeno, withTempDir } from "../support/nodes.ts";
import { binaryUnderTest } from "./binary.ts";

const WINDOWS = "x86_64-pc-windows-msvc";
const REPOSITORY = "registry.example.com/team/conveyor";

/** Runs the manual's commands for Linux in the folder of the downloads. */
async function install(downloads: string, home: string): Promise<CommandResult> {
  const page = await Deno.readTextFile(join(ROOT, "docs", "install.md"));
  const [, commands = ""] = /^```sh\n(sha256sum .*?)^```/ms.exec(page) ?? [];
  const script = commands.replaceAll("x86_64-unknown-linux-gnu", Deno.build.target);
  return await runCommand(["sh", "-ec", script], { cwd: downloads, env: { HOME: home } });
}

/** Packs a small file in place of a binary. */
async function packPlaceholder(dir: string, target: string): Promise<string> {
  const path = join(dir, "binary");
  await Deno.writeTextFile(path, "program");
  await writeArchives(join(dir, "release"), [{ target, path }]);
  return join(dir, "release");
}

Deno.test("the manual's commands verify an archive and install its program", () =>
  withTempDir(async (dir) => {
    const { target } = Deno.build;
    const downloads = join(dir, "release");
    await writeArchives(downloads, [{ target, path: binaryUnderTest() }]);
    const archive = join(downloads, archiveName(target));
    const listing = (await run("tar", "-tvzf", archive)).trimEnd().split("\n");
    assert.deepEqual(listing.map((line) => line.replace(/ +\d+ \S+ \S+ /, " ")), [
      "-rwxr-xr-x 0/0 conveyor-etl-router",
      "-rw-r--r-- 0/0 LICENSE",
      "-rw-r--r-- 0/0 THIRD_PARTY_NOTICES.txt",
    ]);
    const home = join(dir, "a home");
    const { code, stdout, stderr } = await install(downloads, home);
    assert.equal(code, 0, stderr);
    assert.ok(stdout.includes(`conveyor-etl-router ${manifest.version}`), stdout);
    assert.equal(
      await run(join(home, ".local/bin/conveyor-etl-router"), "licenses"),
      await run("tar", "-xOzf", archive, "THIRD_PARTY_NOTICES.txt"),
    );
  }));

Deno.test("the manual's commands install nothing from a changed archive", () =>
  withTempDir(async (dir) => {
    const downloads = await packPlaceholder(dir, Deno.build.target);
    await Deno.writeTextFile(join(downloads, archiveName(Deno.build.target)), "x", {
      append: true,
    });
    const home = join(dir, "home");
    await Deno.mkdir(home);
    assert.match((await install(downloads, home)).stdout, /FAILED/);
    assert.deepEqual(filesBelow(home), []);
  }));

Deno.test("the archive for Windows is a zip file with an .exe", async () => {
  await needs("zip");
  await withTempDir(async (dir) => {
    const downloads = await packPlaceholder(dir, WINDOWS);
    const name = `conveyor-etl-router-${manifest.version}-${WINDOWS}.zip`;
    assert.deepEqual(filesBelow(downloads), ["SHA256SUMS", name]);
    const unpacked = join(dir, "unpacked");
    await run("unzip", join(downloads, name), "-d", unpacked);
    const expected = ["LICENSE", "THIRD_PARTY_NOTICES.txt", "conveyor-etl-router.exe"];
    assert.deepEqual(filesBelow(unpacked), expected);
    assert.equal(await Deno.readTextFile(join(unpacked, "conveyor-etl-router.exe")), "program");
  });
});

Deno.test("the deployment files of a release name the pushed image, and all files have checksums", () =>
  withTempDir(async (dir) => {
    const downloads = await packPlaceholder(dir, Deno.build.target);
    await Deno.writeTextFile(join(downloads, "package.tgz"), "package");
    const release = (image: string): Promise<CommandResult> =>
      runDeno(["task", "--quiet", "release", `--image=${image}`, `--dir=${downloads}`]);
    assert.equal((await release(`${REPOSITORY}:latest`)).code, 2);
    const { code, stderr } = await release(REPOSITORY);
    assert.equal(code, 0, stderr);

    const folder = `conveyor-etl-router-${manifest.version}-deploy`;
    const checked = await runCommand(["sha256sum", "--check", "SHA256SUMS"], { cwd: downloads });
    const names = [archiveName(Deno.build.target), `${folder}.tar.gz`, "package.tgz"].sort();
    assert.equal(checked.stdout, names.map((name) => `${name}: OK\n`).join(""));

    await run("tar", "-xzf", join(downloads, `${folder}.tar.gz`), "-C", dir);
    const entries = filesBelow(join(dir, folder))
      .filter((file) => /(compose|kustomization)\.yaml$/.test(file));
    assert.equal(entries.length, 5);
    for (const file of entries) {
      const text = await Deno.readTextFile(join(dir, folder, file));
      const image = file.endsWith("compose.yaml")
        ? `image: \${CONVEYOR_IMAGE:-${REPOSITORY}:${manifest.version}}`
        : `{ name: conveyor-etl-router, newName: ${REPOSITORY}, newTag: ${manifest.version} }`;
      assert.ok(text.includes(image), `${file} lacks ${image}`);
    }
  }));
