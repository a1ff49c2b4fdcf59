import { basename, matchKey, toSlashes } from "../../base/paths/mod.ts";
import { fileIdOf } from "../../formats/files/file_id.ts";
import { isStandardInput } from "../../formats/files/standard_input.ts";
import { escapePattern } from "../../formats/files/path_patterns.ts";
import { isLockFile } from "../../formats/data_sets.ts";
import { isReadByName, listNames, NO_DATA } from "../../formats/known_names.ts";
import { isWorkbook, parseFileTarget, planFile } from "../../formats/options/file_names.ts";
import {
  type Origin,
  PlaceError,
  type Places,
  type Target,
  wholeOptionsFor,
} from "../../steps/places/place.ts";
import { isPattern } from "./file_pattern.ts";

const URL = /^[\w+.:-]+:\/\//;

const STANDARD_OUTPUT: Target = {
  kind: "file",
  id: undefined,
  stepFor(_, { kind }) {
    if (kind === "refuse" || kind === "continue") return { name: "stdout", options: {} };
    throw new PlaceError(
      "standard output has no earlier data; remove --append, --key or --replace",
    );
  },
};

export const FILE_PLACES: Places = {
  async origin({ text: typed, earlierPattern }) {
    if (URL.test(typed)) return undefined;
    const text = toSlashes(typed);
    if (isStandardInput(text)) {
      return { ...originOf(text, text, ""), readWholeAs: "standard input" };
    }
    const info = await Deno.stat(text).catch(() => undefined);
    if (info?.isDirectory) {
      const { name, skipped } = await findPattern(text, earlierPattern);
      const origin = originOf(`${literal(text).replace(/\/$/, "")}/${name}`, undefined, name);
      return { ...origin, warning: describeSkipped(name, skipped) };
    }
    if (info === undefined && text.endsWith("/")) throw new PlaceError("there is no such folder");
    const isOne = info !== undefined || !isPattern(text);
    const path = isOne ? literal(text) : text;
    const id = isOne ? await fileIdOf(text) : undefined;
    if (!/\.zip$/i.test(text)) return originOf(path, id, basename(text));
    const step = { name: "file", options: { path, unzip: true } };
    return { kind: "files", id, name: "*", readWholeAs: "an archive", step };
  },
  async target({ text: typed }) {
    if (URL.test(typed)) return undefined;
    const text = toSlashes(typed);
    if (text === "-") return STANDARD_OUTPUT;
    const info = await Deno.stat(text).catch(() => undefined);
    const target = parseFileTarget(text, text.endsWith("/") || info?.isDirectory === true);
    return {
      kind: target.kind,
      id: await fileIdOf(text),
      isWorkbook: (given) => isWorkbook(target, given),
      stepFor(table, existing, given) {
        const { path, options } = planFile(target, table, existing, given);
        return { name: "file", options: { path, ...options, ...wholeOptionsFor(existing) } };
      },
    };
  },
};

function originOf(path: string, id: string | undefined, name: string): Origin & { kind: "files" } {
  return { kind: "files", id, name, step: { name: "file", options: { path } } };
}

/** For a name such as `report[1].csv`. */
function literal(path: string): string {
  return isPattern(path) ? escapePattern(path) : path;
}

/** The one that matches the data files of a folder, and the other files. `earlier`: see `Location.earlierPattern`. */
async function findPattern(
  folder: string,
  earlier: string | undefined,
): Promise<{ readonly name: string; readonly skipped: readonly string[] }> {
  const patterns = new Set<string>(earlier === undefined ? [] : [matchKey(earlier)]);
  const skipped: string[] = [];
  for await (const { name, isDirectory } of Deno.readDir(folder)) {
    if (name.startsWith(".") || isLockFile(name)) continue;
    if (isDirectory && earlier === undefined) {
      throw new PlaceError(`the folder has folders; give a pattern, such as "**/*.parquet" in it`);
    }
    const pattern = matchKey(`*${/\.\w+(\.(gz|zst))?$/i.exec(name)?.[0]}`);
    if (isDirectory) skipped.push(`${name}/`);
    else if (isReadByName(name) && pattern === matchKey(earlier ?? pattern)) patterns.add(pattern);
    else if (!NO_DATA.test(name)) skipped.push(name);
  }
  const [only, ...others] = [...patterns].sort();
  if (only !== undefined && others.length === 0) return { name: only, skipped };
  const problem = only === undefined ? "no file of a known format" : [only, ...others].join(", ");
  throw new PlaceError(`the folder has ${problem}; add a pattern such as "*.csv" to its path`);
}

function describeSkipped(pattern: string, names: readonly string[]): string | undefined {
  if (names.length === 0) return undefined;
  return `only ${pattern} of the folder is read, not ${
    listNames(names)
  }; save any data in them in ` +
    'that format, or add a pattern such as "*" to the path';
}
