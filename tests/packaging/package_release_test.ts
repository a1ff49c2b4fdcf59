// The npm package, installed as README says.

import assert from "node:assert/strict";
import { join, toFileUrl } from "@std/path";
import { run } from "../support/commands.ts";
import { ROOT, runCommand, withTempDir } from "../support/nodes.ts";
import { checkUsage } from "./usage.ts";

/** A repository with the files of the working tree, so that uncommitted changes are tested. */
async function copyRepository(target: string): Promise<void> {
  await Deno.mkdir(target);
  const script = `git -C "$1" ls-files -z --cached --others --exclude-standard |
tar -C "$1" --null --ignore-failed-read -T - -cf - | tar -C "$2" -xf - && cd "$2" &&
git init -q && git add -A && git -c user.name=test -c user.email=test@localhost commit -qm copy`;
  await run("sh", "-c", script, "--", ROOT, target);
}

Deno.test("the tarball of npm pack installs a command that works in any folder", () =>
  withTempDir(async (dir) => {
    const [clone, prefix, cwd] = [join(dir, "clone"), join(dir, "prefix"), join(dir, "work")];
    await copyRepository(clone);
    await Deno.mkdir(cwd);
    const script = `npm install -g --prefix "$1" "$(npm pack --silent)"`;
    const installed = await runCommand(["sh", "-c", script, "--", prefix], { cwd: clone });
    assert.equal(installed.code, 0, installed.stderr);
    await Deno.remove(clone, { recursive: true });
    const [bin, name] = [join(prefix, "bin"), "conveyor-etl-router"];
    const env = { PATH: `${bin}:${Deno.env.get("PATH")}` };
    await checkUsage({ command: [join(bin, name)], name, cwd, env });
  }));

Deno.test("npx runs a clone, and hints name that command", () =>
  withTempDir(async (dir) => {
    const clone = join(dir, "clone");
    await copyRepository(clone);
    const spec = `git+${toFileUrl(clone)}`;
    const { code, stdout, stderr } = await runCommand(["npx", "-y", spec, "init"], { cwd: dir });
    assert.equal(code, 0, stderr);
    assert.ok(stdout.includes(`Start a node:  npx ${spec} --node-id 1 `), stdout);
    assert.ok((await Deno.stat(join(dir, "pipelines", "orders.yaml"))).isFile);
    await removeFromNpxCache(clone);
  }));

/** npx keeps a copy of Deno for every package that it has run. */
async function removeFromNpxCache(clone: string): Promise<void> {
  const cache = join((await run("npm", "config", "get", "cache")).trim(), "_npx");
  for await (const { name } of Deno.readDir(cache)) {
    const project = await Deno.readTextFile(join(cache, name, "package.json")).catch(() => "");
    if (project.includes(clone)) await Deno.remove(join(cache, name), { recursive: true });
  }
}
