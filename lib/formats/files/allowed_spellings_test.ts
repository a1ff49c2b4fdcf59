import assert from "node:assert/strict";
import { dirname, toNative } from "../../base/paths/mod.ts";
import { withFolder } from "../../steps/fixtures_test.ts";
import { PermanentError } from "../../steps/step.ts";
import { AllowedFiles } from "./allowed_files.ts";

const SECRET = "not for steps";
const GUARDED = ["outside/a.csv", "in/node/log", "in/flows/a.yaml", "in/admin.token"];

/** Each leads to the same file on some system. */
function spellingsOf(folder: string, name: string): string[] {
  const path = `${folder}/${name}`;
  return [
    toNative(path),
    `${folder}/${name.toUpperCase()}`,
    `${folder}/in/../${name}`,
    `${folder}/in\\..\\${name}`,
    `${dirname(path)}./${path.split("/").at(-1)}`,
    `${path}.`,
    `${path} `,
    `${path}::$DATA`,
    `\\\\?\\${toNative(path)}`,
    `\\\\.\\${toNative(path)}`,
    path.replace(/^[A-Z]:/, (drive) => drive.toLowerCase()),
    path.replace(/^[A-Z]:/, ""),
  ];
}

Deno.test("no spelling leads a step to a file that it may not use", () =>
  withFolder(async (folder) => {
    for (const name of [...GUARDED, "in/a.csv"]) {
      await Deno.mkdir(dirname(`${folder}/${name}`), { recursive: true });
      await Deno.writeTextFile(`${folder}/${name}`, name === "in/a.csv" ? "rows" : SECRET);
    }
    const files = new AllowedFiles({
      folders: [toNative(`${folder}/in`)],
      dataDir: `${folder}/in/node`,
      pipelinesDir: `${folder}/in/flows`,
      credentials: [`${folder}/in/admin.token`],
    });
    const read = (path: string) =>
      files.resolve(path, "write").then(
        (real) => Deno.readTextFile(real).catch(() => "missing"),
        (error) => error instanceof PermanentError ? "refused" : Promise.reject(error),
      );
    for (const path of GUARDED.flatMap((name) => spellingsOf(folder, name))) {
      assert.notEqual(await read(path), SECRET, path);
    }
    assert.equal(await read(toNative(`${folder}/in/a.csv`)), "rows");
  }));
