// Every project that `new` writes runs in a pipeline, and a change of one line takes effect.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROGRAM } from "../../scripts/program.ts";
import { needs, toolPath } from "../support/needs/mod.ts";
import { ROOT, runCommand, runProgram, TestNode, withTempDir } from "../support/nodes.ts";
import { until } from "../support/until.ts";

/** An expression in the function of each project, which is replaced by "changed". */
const EXPRESSIONS = {
  "transform.py": `round(order["net"] * 1.19, 2)`,
  "sink.py": "order, flush",
  "source.py": "after * 7 % 100",
  "transform.ts": "Math.round(order.net * 119) / 100",
  "sink.ts": "JSON.stringify(order)",
  "source.ts": "id * 7 % 100",
} as const;

const CHANGED: Readonly<Record<string, string>> = { "sink.py": '"changed", flush' };

type Trial = {
  readonly dir: string;
  readonly file: keyof typeof EXPRESSIONS;
  readonly language: string;
  readonly command: string;
  readonly server: string;
};

/** Runs the service, whose output goes to `output`, until `isDone`. */
async function runService(
  { dir, command, server, file }: Trial,
  output: string,
  isDone: (text: string) => boolean,
): Promise<void> {
  const service = new Deno.Command("sh", {
    args: ["-c", `exec ${command} ${file} >> ${output} 2>> log`],
    cwd: dir,
    env: { CONVEYOR_SERVER: server },
  }).spawn();
  const read = (path: string) => Deno.readTextFile(path).catch(() => "");
  try {
    await until(`records of ${file}`, async () => isDone(await read(output)) || undefined);
    service.kill("SIGTERM");
    assert.equal((await service.status).code, 0);
  } catch (error) {
    throw new Error(`${file}: ${error}\n${await read(join(dir, "log"))}`);
  }
}

async function tryProject(folder: string, trial: Trial): Promise<void> {
  const { file, language, server, dir } = trial;
  const [kind = ""] = file.split(".");
  const name = `${kind}-${language}`;
  const program = PROGRAM.command.map((word) => word === "main.ts" ? join(ROOT, word) : word);
  const created = await runCommand([...program, "new", kind, name, "--lang", language], {
    cwd: folder,
  });
  assert.equal(created.code, 0, created.stderr);

  const output = join(folder, `${name}.out`);
  const manifest = join(dir, "pipeline.yaml");
  const text = await Deno.readTextFile(manifest);
  await Deno.writeTextFile(manifest, text.replace("stdout: {}", `file: ${output}`));
  const applied = await runProgram(["apply", "-f", manifest, "--server", server]);
  assert.equal(applied.code, 0, applied.stderr);

  await runService(trial, output, (text) => text.includes("net") && text.includes("14"));
  const path = join(dir, file);
  const code = await Deno.readTextFile(path);
  const changed = code.replace(EXPRESSIONS[file], CHANGED[file] ?? '"changed"');
  assert.notEqual(changed, code);
  await Deno.writeTextFile(path, changed);
  await runService(trial, output, (text) => text.includes("changed"));
}

Deno.test("a new project of each kind and language runs in a pipeline, before and after a change", () =>
  withTempDir(async (folder) => {
    await needs("python-project");
    const node = await TestNode.start({
      dataDir: join(folder, "data"),
      env: { CONVEYOR_STEPS__PATHS: folder },
    });
    try {
      const commands = {
        python: toolPath("python-project/bin/python"),
        typescript: `${Deno.execPath()} run -A`,
      };
      const trials = Object.keys(EXPRESSIONS).map((name): Trial => {
        const file = name as keyof typeof EXPRESSIONS;
        const language = file.endsWith(".py") ? "python" : "typescript";
        const dir = join(folder, `${file.split(".")[0]}-${language}`);
        return { dir, file, language, command: commands[language], server: node.address };
      });
      await Promise.all(trials.map((trial) => tryProject(folder, trial)));
    } finally {
      await node.crash();
    }
  }));
