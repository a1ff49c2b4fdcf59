import assert from "node:assert/strict";
import { join } from "@std/path";
import { assertMode } from "../../../tests/support/file_modes.ts";
import { forbidReadingLocks } from "../../../tests/support/storage/mandatory_locks.ts";
import { needs } from "../../../tests/support/needs/mod.ts";
import { FatalError, type Incarnation, nodeId } from "../../base/mod.ts";
import { type DataDir, openDataDir } from "./data_dir.ts";

const FRESH = () => "abcdef" as Incarnation;

/** Windows hides the id in the locked file. */
const IN_USE = Deno.build.os === "windows"
  ? /in use by (another process|process \d+); stop it/
  : /in use by process \d+; stop it/;

function open(path: string, node = 1, fresh = FRESH): Promise<DataDir> {
  return openDataDir(path, nodeId(node), fresh);
}

async function inTempDir(body: (path: string) => Promise<void>): Promise<void> {
  const root = await Deno.makeTempDir({ prefix: "conveyor-" });
  try {
    await body(join(root, "data"));
  } finally {
    await Deno.remove(root, { recursive: true });
  }
}

function fatalError(message: RegExp): (error: unknown) => boolean {
  return (error) => error instanceof FatalError && message.test(error.message);
}

function namesIn(path: string): string[] {
  return [...Deno.readDirSync(path)].map(({ name }) => name).sort();
}

Deno.test("a missing directory is created, accessible only to its owner", () =>
  inTempDir(async (path) => {
    const dir = await open(join(path, "deep", "down"));
    assert.deepEqual(dir.identity.get(), {
      nodeId: 1,
      incarnation: "abcdef",
      clusterId: undefined,
      agreed: undefined,
      term: 0,
    });
    dir.close();
    await assertMode(join(path, "deep", "down"), 0o700);
  }));

Deno.test("the incarnation is generated once", () =>
  inTempDir(async (path) => {
    (await open(path)).close();
    const again = await open(path, 1, () => "another" as Incarnation);
    assert.equal(again.identity.get().incarnation, "abcdef");
    again.close();
  }));

Deno.test("a directory can be opened only once at a time", () =>
  inTempDir(async (path) => {
    const first = await open(path);
    await assert.rejects(open(path), fatalError(IN_USE));
    first.close();
    (await open(path)).close();
  }));

Deno.test("a directory is reported as in use on a system that cannot read a locked file", () =>
  inTempDir(async (path) => {
    const first = await open(path);
    using _locks = forbidReadingLocks();
    await assert.rejects(open(path), fatalError(/is in use by another process; stop it/));
    first.close();
  }));

Deno.test("a directory locked by another process can be opened after that process dies", () =>
  inTempDir(async (path) => {
    const script = `
      import { openDataDir } from ${JSON.stringify(import.meta.resolve("./data_dir.ts"))};
      await openDataDir(Deno.args[0], 1, () => "abcdef");
      console.log("open");
      await new Promise((resolve) => setTimeout(resolve, 60_000));
    `;
    const child = new Deno.Command(Deno.execPath(), {
      args: ["eval", "--quiet", "--no-check", "--unstable-kv", "--ext=ts", script, path],
      stdout: "piped",
    }).spawn();
    const reader = child.stdout.getReader();
    const said = new TextDecoder().decode((await reader.read()).value);
    assert.equal(said, "open\n");
    await assert.rejects(open(path), fatalError(IN_USE));
    child.kill("SIGKILL");
    await reader.cancel();
    await child.status;
    (await open(path)).close();
  }));

Deno.test("the directory of another node is rejected with a remedy", () =>
  inTempDir(async (path) => {
    (await open(path, 3)).close();
    const before = namesIn(path);
    await assert.rejects(
      open(path, 1),
      fatalError(
        /belongs to node 3, not to node 1: start with --node-id 3 or use another --data-dir/,
      ),
    );
    assert.deepEqual(namesIn(path), before);
    (await open(path, 3)).close();
  }));

Deno.test("a path that is not a directory is rejected", () =>
  inTempDir(async (path) => {
    await Deno.writeTextFile(path, "a file");
    await assert.rejects(open(path), fatalError(/cannot write to data directory/));
    await assert.rejects(open(join(path, "below")), fatalError(/cannot write to data directory/));
  }));

Deno.test("a directory that is not writable is rejected", () =>
  inTempDir(async (path) => {
    await needs("posix-files");
    await Deno.mkdir(path);
    // Fails even for root.
    await Deno.mkdir(join(path, "lock"));
    await assert.rejects(open(path), fatalError(/cannot write to data directory/));
    if (Deno.uid() === 0) return;
    await Deno.remove(join(path, "lock"));
    await Deno.chmod(path, 0o500);
    await assert.rejects(open(path), fatalError(/cannot write to data directory/));
    await Deno.chmod(path, 0o700);
  }));

Deno.test("a directory in place of a file is rejected, and all other files are closed", async () => {
  await needs("posix-files");
  for (const name of ["identity.json", "log.mark", "raft.kv", "snapshots.kv"]) {
    await inTempDir(async (path) => {
      (await open(path)).close();
      for (const file of namesIn(path).filter((file) => file.startsWith(name))) {
        await Deno.remove(join(path, file));
      }
      await Deno.mkdir(join(path, name));
      await assert.rejects(open(path), fatalError(new RegExp(name)));
      await Deno.remove(join(path, name));
    });
  }
});

Deno.test("a node without a cluster may lose its empty database", () =>
  inTempDir(async (path) => {
    (await open(path)).close();
    for (const name of ["raft.kv", "log.mark"]) await Deno.remove(join(path, name));
    (await open(path)).close();
  }));

Deno.test("a partially written identity file does not replace the previous one", () =>
  inTempDir(async (path) => {
    (await open(path)).close();
    await Deno.writeTextFile(join(path, "identity.json.new"), '{"text":"{\\"form');
    const dir = await open(path);
    assert.equal(dir.identity.get().incarnation, "abcdef");
    dir.identity.update({ term: 9 });
    dir.close();
    const again = await open(path);
    assert.equal(again.identity.get().term, 9);
    again.close();
  }));
