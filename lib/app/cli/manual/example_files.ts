/** Prints and saves the example files of the manual. */
import { existsSync } from "node:fs";
import { basename, dirname, join } from "../../../base/paths/mod.ts";
import { findExampleFiles } from "../../../api/manual/mod.ts";
import { PACKAGE_DIR } from "../../../base/mod.ts";
import { commandLine } from "../command_line.ts";
import { CommandError } from "../errors.ts";
import { toWriteError } from "../output/output_file.ts";

/** Returns a file unchanged, and for a folder the list of its files. */
export async function showExample(path: string): Promise<string> {
  const files = findExampleFiles(path);
  if (files.includes(path)) return await Deno.readTextFile(`${PACKAGE_DIR}/${path}`);
  return `${files.join("\n")}

Print one:  ${commandLine(`help ${files[0]}`)}
Save all:   ${commandLine(`help ${path} --save ${basename(path)}`)}
`;
}

/** Writes a file, or the content of a folder, into `dir`. Returns the paths that it has written. */
export async function saveExample(path: string, dir: string): Promise<string[]> {
  const copies = findExampleFiles(path).map((file) => ({
    from: `${PACKAGE_DIR}/${file}`,
    to: join(dir, file === path ? basename(file) : file.slice(path.length + 1)),
  }));
  const existing = copies.find(({ to }) => existsSync(to));
  if (existing !== undefined) {
    throw new CommandError(`${existing.to} exists, so nothing was saved; choose another directory`);
  }
  for (const { from, to } of copies) {
    const bytes = await Deno.readFile(from);
    try {
      await Deno.mkdir(dirname(to), { recursive: true });
      await Deno.writeFile(to, bytes, { createNew: true });
    } catch (error) {
      throw toWriteError(to, error);
    }
  }
  return copies.map(({ to }) => to);
}
