/** Finds the test cases in a folder: `PIPELINE/NAME.EXTENSION` with `PIPELINE/NAME.expected.json`. */
import { join } from "../../../base/paths/mod.ts";
import { CommandError } from "../errors.ts";

const EXPECTED = ".expected.json";
const EXTENSION = /(\.[^.]+)?(\.(gz|zst|bz2|xz|zip))?$/;

export type TestCase = {
  readonly pipelineId: string;
  readonly name: string;
  /** A valid case has one. */
  readonly inputs: readonly string[];
  readonly expected: string;
};

/** Sorted by path. Throws CommandError. */
export function findCases(dir: string, folders: readonly string[] = []): TestCase[] {
  const entries = readFolder(dir).filter(({ name }) => !/^\.|\.md$|~$/.test(name))
    .sort((a, b) => a.name < b.name ? -1 : 1);
  const files = entries.filter(({ isDirectory }) => !isDirectory).map(({ name }) => name);
  const below = entries.filter(({ isDirectory }) => isDirectory)
    .flatMap(({ name }) => findCases(join(dir, name), [...folders, name]));
  if (folders.length === 0) {
    const stray = files.find((file) => file.endsWith(EXPECTED));
    if (stray === undefined) return below;
    throw new CommandError(
      `${join(dir, stray)}: is not in a folder with the name of its pipeline; move it there, or ` +
        "give --cases the folder above",
    );
  }
  const byName = Map.groupBy(
    files,
    (file) =>
      file.endsWith(EXPECTED) ? file.slice(0, -EXPECTED.length) : file.replace(EXTENSION, ""),
  );
  const cases = [...byName].map(([name, own]) => ({
    pipelineId: folders.join("/"),
    name,
    inputs: own.filter((file) => !file.endsWith(EXPECTED)).map((file) => join(dir, file)),
    expected: join(dir, name + EXPECTED),
  }));
  return [...cases, ...below];
}

function readFolder(dir: string): Deno.DirEntry[] {
  try {
    return [...Deno.readDirSync(dir)];
  } catch (error) {
    const isMissing = error instanceof Deno.errors.NotFound;
    const reason = isMissing ? "no such directory" : `cannot be read: ${(error as Error).message}`;
    throw new CommandError(`${dir}: ${reason}`);
  }
}
