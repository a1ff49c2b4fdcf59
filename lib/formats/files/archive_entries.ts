/** Chooses the files of a zip archive that are read. Pure. */
import { minimatch } from "minimatch";
import { looseKey, matchKey } from "../../base/paths/mod.ts";
import type { Message } from "../../base/mod.ts";
import { isLockFile } from "../data_sets.ts";
import { FileError } from "../file_text.ts";
import { extensionOf } from "../formats.ts";
import { isReadByName, listNames, NO_DATA } from "../known_names.ts";
import { sortByName } from "../name_order.ts";
import { PATTERN_OPTIONS } from "./path_patterns.ts";

export type NamedEntry = { readonly name: string; readonly isLink: boolean };

export type EntryRules = {
  /** A string is a pattern for the names. */
  readonly unzip?: boolean | string | undefined;
  readonly tables?: boolean | undefined;
};

export type Choice<Entry> = {
  /** In the order of their names. */
  readonly chosen: readonly Entry[];
  /** Names the files that can have data, and are not read. */
  readonly warning: Message | undefined;
};

/** Throws FileError. */
export function chooseEntries<Entry extends NamedEntry>(
  entries: readonly Entry[],
  { unzip, tables }: EntryRules,
): Choice<Entry> {
  const pattern = typeof unzip === "string" ? unzip : undefined;
  const files = entries.filter(({ name }) => !isClutter(name));
  const matchingBy = (keyOf: (name: string) => string): Entry[] =>
    files.filter(({ name }) =>
      pattern === undefined ||
      minimatch(keyOf(name), keyOf(pattern), { ...PATTERN_OPTIONS, matchBase: true })
    );
  const matching = matchingBy(matchKey);
  const isRead = ({ name, isLink }: Entry): boolean =>
    !isLink && (pattern !== undefined || (isReadByName(name) && !isInHiddenFolder(name)));
  const chosen = sortByName(matching.filter(isRead), ({ name }) => name);
  if (chosen.length === 0) throw nothingToRead(namesOf(files), pattern);
  const twice = chosen.find(({ name }, i) => name === chosen[i + 1]?.name);
  if (twice) throw new FileError(`has two files with the name ${twice.name}; pack it again`);
  if (pattern === undefined && !tables) refuseMixed(namesOf(chosen));
  const unread = new Set([...matching, ...matchingBy(looseKey)]).difference(new Set(chosen));
  const skipped = namesOf([...unread]);
  if (skipped.length === 0) return { chosen, warning: undefined };
  const text = `these files are not read: ${listNames(skipped)}; if they have data, choose them ` +
    "with a pattern in unzip";
  return { chosen, warning: { text, options: [["unzip", patternFor(skipped)]] } };
}

/** Folders, and what macOS, Windows, Excel and Spark leave beside the data. */
function isClutter(name: string): boolean {
  const parts = name.split("/");
  const last = parts.at(-1) as string;
  return last === "" || last.startsWith(".") || parts.includes("__MACOSX") || isLockFile(last) ||
    NO_DATA.test(last);
}

function isInHiddenFolder(name: string): boolean {
  return /(^|\/)(\.[^./]|_temporary\/|_delta_log\/)/.test(name);
}

function nothingToRead(names: readonly string[], pattern: string | undefined): FileError {
  if (names.length === 0) return new FileError("is a zip archive without files");
  const wanted = pattern === undefined ? "of a known format" : `that matches ${pattern}`;
  return new FileError({
    text: `has no file ${wanted}, only ${listNames(names)}; choose files with a pattern in unzip`,
    options: [["unzip", patternFor(names)]],
  });
}

/** A file such as `metadata.json` beside CSV files does not belong into their table. */
function refuseMixed(names: readonly string[]): void {
  const kinds = [...new Set(names.map((name) => `.${extensionOf(name)}`))];
  if (kinds.length === 1) return;
  throw new FileError({
    text: `has ${kinds.join(" and ")} files, which would share one table; choose files with a ` +
      "pattern in unzip",
    options: [["unzip", patternFor(names)]],
  });
}

function patternFor([first = ""]: readonly string[]): string {
  return `*${/\.\w+(\.(gz|zst))?$/i.exec(first)?.[0] ?? ""}`;
}

function namesOf(entries: readonly NamedEntry[]): string[] {
  return entries.map(({ name }) => name);
}
