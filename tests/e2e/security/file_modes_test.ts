// The modes of what a node or a job keeps.

import assert from "node:assert/strict";
import { join, relative } from "@std/path";
import { assertMode } from "../../support/file_modes.ts";
import { needs } from "../../support/needs/mod.ts";
import { runCommand, TestNode, withNode, withTempDir } from "../../support/nodes.ts";
import { PROGRAM } from "../../../scripts/program.ts";
import { OTHER_UID } from "../../support/other_user.ts";
import { HttpApiClient } from "../../support/http_api.ts";
import { until } from "../../support/until.ts";
import { makeDeadLetter, manifestOf } from "./failing_pipeline.ts";

const USUAL_UMASK: readonly string[] = ["sh", "-c", 'umask 022; exec "$@"', "sh"];

async function listTree(folder: string): Promise<string[]> {
  const paths: string[] = [];
  for await (const { name, isDirectory } of Deno.readDir(folder)) {
    const path = join(folder, name);
    paths.push(path, ...isDirectory ? await listTree(path) : []);
  }
  return paths;
}

/** Returns what the group or others may use below `folder`. */
async function findOpen(folder: string): Promise<string[]> {
  const open: string[] = [];
  for (const path of await listTree(folder)) {
    const mode = (await Deno.stat(path).catch(() => undefined))?.mode ?? 0;
    if ((mode & 0o077) !== 0) open.push(relative(folder, path));
  }
  return open.sort();
}

/** Gives a tree the modes that 0.8.0 left in a folder that existed. */
async function openUp(folder: string): Promise<void> {
  for (const path of [folder, ...await listTree(folder)]) {
    await Deno.chmod(path, (await Deno.stat(path)).isDirectory ? 0o755 : 0o644);
  }
}

async function once(dir: string, spec: object, flags: readonly string[]): Promise<number> {
  const manifest = join(dir, "job.json");
  await Deno.writeTextFile(manifest, manifestOf("job", spec));
  const command = [...USUAL_UMASK, ...PROGRAM.command, "once", "-f", manifest, ...flags];
  const { code, stderr } = await runCommand(command, { cwd: PROGRAM.cwd });
  assert.ok(code === 0 || code === 3, stderr);
  return code;
}

/** A job with one good and one bad record. */
async function prepareJob(dir: string): Promise<object> {
  await Deno.writeTextFile(join(dir, "in.csv"), "id,n\n1,7\n2,seven\n");
  return {
    source: { file: { path: join(dir, "in.csv") } },
    steps: [{ dedupe: { key: "record.json.id", within: "1h" } }, {
      set: { n: "int(record.json.n)" },
    }],
    sink: { file: { path: join(dir, "out.jsonl") } },
  };
}

Deno.test("a node restricts its directory and its own files, new and old", async () => {
  await needs("posix-files");
  await withTempDir(async (parent) => {
    const dataDir = join(parent, "data");
    await Deno.mkdir(dataDir);
    await Deno.writeTextFile(join(dataDir, "notes.txt"), "");
    for (const isFirst of [true, false]) {
      await openUp(parent);
      const node = await TestNode.start({ dataDir, commandPrefix: USUAL_UMASK });
      try {
        if (isFirst) await makeDeadLetter(`http://${(await node.process.event("serving")).http}`);
        assert.deepEqual(await findOpen(parent), ["data/notes.txt"]);
        await assertMode(join(dataDir, "records.kv-wal"), 0o600);
        await assertMode(parent, 0o755);
      } finally {
        await (isFirst ? node.crash() : node.stop());
      }
    }
    assert.deepEqual(await findOpen(parent), ["data/notes.txt"]);
  });
});

Deno.test("a node starts on a volume that another user owns, as with fsGroup", async () => {
  await needs("other-user");
  await withTempDir(async (dataDir) => {
    await Deno.chown(dataDir, OTHER_UID, Deno.gid());
    await Deno.chmod(dataDir, 0o2770);
    const withoutPrivileges = [
      "setpriv",
      "--bounding-set=-fowner,-dac_override",
      "--inh-caps=-all",
    ];
    const node = await TestNode.start({
      dataDir,
      commandPrefix: [...USUAL_UMASK, ...withoutPrivileges],
    });
    await node.stop();
    assert.deepEqual(await findOpen(dataDir), []);
    await assertMode(dataDir, 0o770);
  });
});

Deno.test("a job restricts its directory, and its target keeps the usual mode", async () => {
  await needs("posix-files");
  await withTempDir(async (dir) => {
    const spec = await prepareJob(dir);
    const state = join(dir, "new", "state");
    for (const isFirst of [true, false]) {
      if (!isFirst) await openUp(state);
      await once(dir, spec, ["--data-dir", state]);
      assert.deepEqual(await findOpen(join(dir, "new")), []);
    }
    await assertMode(join(state, "rejects.jsonl"), 0o600);
    await assertMode(join(dir, "new"), 0o755);
    await assertMode(join(dir, "out.jsonl"), 0o644);
  });
});

Deno.test("--rejects and the file of a dlq are private, new and old", async () => {
  await needs("posix-files");
  await withTempDir(async (dir) => {
    const spec = await prepareJob(dir);
    const kept = join(dir, "kept");
    await Deno.mkdir(kept);
    for (const _ of ["new", "old"]) {
      await openUp(kept);
      await once(dir, spec, ["--rejects", join(kept, "rejects.jsonl")]);
      await once(dir, { ...spec, dlq: { sink: { file: { path: join(kept, "dead.jsonl") } } } }, []);
      assert.deepEqual(await findOpen(kept), []);
    }
    await once(
      dir,
      { ...spec, dlq: { sink: { file: { path: join(kept, "dead.jsonl.gz") } } } },
      [],
    );
    assert.equal((await listTree(kept)).length, 3);
    assert.deepEqual(await findOpen(kept), []);
    await assertMode(kept, 0o755);
  });
});

Deno.test("the old files of a dlq become private without a new dead letter", async () => {
  await needs("posix-files");
  await withTempDir((dir) =>
    withNode(async (node) => {
      const names = ["dead.jsonl", "dead-20260101T000000000Z.jsonl", "dead-notes.jsonl", "dead.db"];
      for (const name of names) await Deno.writeTextFile(join(dir, name), "");
      await openUp(dir);
      const api = await HttpApiClient.connect(
        `http://${(await node.process.event("serving")).http}`,
      );
      const sinks = {
        lines: { file: { path: join(dir, "dead.jsonl") } },
        rows: { sqlite: { path: join(dir, "dead.db"), table: "dead", create: true } },
      };
      for (const [name, sink] of Object.entries(sinks)) {
        const spec = { source: { http: {} }, sink: { stdout: {} }, dlq: { sink } };
        const { errors } = await api.call("POST /api/manifests/apply", {
          manifest: manifestOf(name, spec),
        });
        assert.deepEqual(errors, []);
      }
      await until(
        "only the other file is open",
        async () => (await findOpen(dir)).join() === "dead-notes.jsonl" || undefined,
      );
    }, { env: { CONVEYOR_STEPS__PATHS: dir } })
  );
});

Deno.test("a new SQLite database of a dlq is private", async () => {
  await needs("posix-files");
  await withTempDir(async (dir) => {
    const path = join(dir, "new", "dead.db");
    const sink = { sqlite: { path, table: "dead", create: true } };
    await once(dir, { ...await prepareJob(dir), dlq: { sink } }, []);
    await assertMode(path, 0o600);
  });
});

Deno.test("a node restricts an admin token that everyone can read, and keeps one for a group", async () => {
  await needs("posix-files");
  await withTempDir(async (dir) => {
    const path = join(dir, "admin.token");
    const token = crypto.randomUUID();
    await Deno.writeTextFile(path, token);
    for (const [before, after] of [[0o644, 0o600], [0o640, 0o640]] as const) {
      await Deno.chmod(path, before);
      await withNode(() => assertMode(path, after), { flags: ["--admin-token-file", path] });
    }
  });
});
