import assert from "node:assert/strict";
import { dirname } from "@std/path";
import { jobCommand, read, rows, writeManifest } from "../../support/jobs.ts";
import { PROTOS, runCommand, runProgram, TestNode, withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

/** Without these capabilities, root obeys the modes of its files. Another user might not reach the program. */
const UNPRIVILEGED: readonly string[] = Deno.uid() === 0
  ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search", "--inh-caps=-all"]
  : [];

const PIPELINES = ["followed", "loaded"] as const;

async function write(path: string, text: string): Promise<void> {
  await Deno.mkdir(dirname(path), { recursive: true });
  await Deno.writeTextFile(path, text);
}

Deno.test("a node names a folder that it cannot list, and reads the others", () =>
  withTempDir(async (folder) => {
    const closed = `${folder}/logs/private`;
    await write(`${folder}/logs/a.log`, rows(1, 1));
    await write(`${closed}/app/b.log`, rows(2, 2));
    await Deno.mkdir(`${folder}/logs/excluded`, { mode: 0o400 });
    await Deno.chmod(closed, 0);
    const env = { CONVEYOR_STEPS__PATHS: folder };
    const options = { dataDir: `${folder}/data`, env, commandPrefix: UNPRIVILEGED };
    let node = await TestNode.start(options);
    const expect = async (count: number, blockedBy: RegExp): Promise<void> => {
      for (const id of PIPELINES) {
        await until(`${id} has ${count} records, and shows ${blockedBy}`, async () => {
          const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id: id });
          assert.equal(status?.vanished_input, null);
          const isShown = blockedBy.test(status?.stage_statuses.source?.blocked_by ?? "");
          return isShown && await read(folder, `${id}.jsonl`) === rows(1, count) || undefined;
        });
      }
    };
    try {
      for (const id of PIPELINES) {
        const choice = `path: "${folder}/logs/**/*.log", exclude: ["${folder}/logs/excluded"]`;
        const source = `{ file: { ${choice}, format: jsonl, follow: ${id === "followed"} } }`;
        await writeManifest(folder, `source: ${source}, sink: { file: ${folder}/${id}.jsonl }`, id);
        await runProgram(["apply", "-f", `${folder}/${id}.yaml`, "--server", node.address]);
      }
      await expect(1, /^cannot list \S+private: permission denied; make it readable/);
      await Deno.chmod(closed, 0o700);
      await expect(2, /^$/);

      await Deno.chmod(closed, 0o400);
      await write(`${folder}/logs/c.log`, rows(3, 3));
      await expect(3, /private/);
      await node.stop();
      node = await TestNode.start(options);
      await expect(3, /^cannot list \S+private: /);
      await Deno.chmod(closed, 0o700);
      await Deno.writeTextFile(`${closed}/app/b.log`, rows(4, 4), { append: true });
      await expect(4, /^$/);
    } finally {
      await node.crash();
      await Deno.chmod(closed, 0o700);
    }
  }));

Deno.test("a copy fails before it writes if it cannot list a folder", () =>
  withTempDir(async (cwd) => {
    await write(`${cwd}/in/a.jsonl`, rows(1, 1));
    await write(`${cwd}/out.jsonl`, rows(7, 8));
    await Deno.mkdir(`${cwd}/in/private`, { mode: 0o400 });
    const copy = jobCommand(["copy", "in/**/*.jsonl", "out.jsonl", "--replace"]);
    const { code, stderr } = await runCommand([...UNPRIVILEGED, ...copy], { cwd });
    assert.match(stderr, /cannot list in\/private: permission denied/);
    assert.notEqual(code, 0);
    assert.equal(await read(cwd, "out.jsonl"), rows(7, 8));
  }));

Deno.test("each run of a job on logs reads the other folders, and fails until it can list all", () =>
  withTempDir(async (cwd) => {
    await write(`${cwd}/in/private/b.jsonl`, rows(3, 3));
    await writeManifest(
      cwd,
      'source: { file: { path: "in/**/*.jsonl", follow: true } }, sink: { file: out.jsonl }',
    );
    const once = jobCommand(["once", "-f", "job.yaml", "--data-dir", "state"]);
    for (const id of [1, 2, 3]) {
      const isClosed = id < 3;
      await Deno.chmod(`${cwd}/in/private`, isClosed ? 0 : 0o700);
      if (isClosed) await write(`${cwd}/in/${id}.jsonl`, rows(id, id));
      const { code, stderr } = await runCommand([...UNPRIVILEGED, ...once], { cwd });
      assert.equal(stderr.includes("cannot list in/private"), isClosed, stderr);
      assert.deepEqual([code, await read(cwd, "out.jsonl")], [Number(isClosed), rows(1, id)]);
    }
  }));
