/** The syntax of flags, for `run` and for all other commands. */
import { parseArgs } from "@std/cli";
import { closestMatch, didYouMean } from "./closest_match.ts";

export type FlagSyntax<Name extends string = string> = {
  readonly name: Name;
  readonly short?: string;
  /** Placeholder of the value in help texts; undefined for a flag without a value. */
  readonly value?: string;
};

export type ParsedFlags<Name extends string> = {
  readonly args: readonly string[];
  /** Values of the flags that are present: [] for a flag that takes none, "" for a missing one. */
  readonly flagValues: ReadonlyMap<Name, readonly string[]>;
};

/** A dash alone, or text that no flag could be, such as SQL that starts with a comment. */
const DASHED_VALUE = /^-$|^-(?!-[a-z][a-z-]*=)[^]*\s/;

/** `onArgument` gets what is not a flag, up to `--`. */
export function parseFlags<Name extends string>(
  flags: readonly FlagSyntax<Name>[],
  rawArgs: readonly string[],
  onUnknownFlag: (name: string, message: string) => void,
  onArgument?: (arg: string) => void,
): ParsedFlags<Name> {
  const valueNames = flags.flatMap(({ name, value }) => value === undefined ? [] : [name]);
  const booleanNames = flags.flatMap(({ name, value }) => value === undefined ? [name] : []);
  // The parser would read arguments such as 007 as numbers.
  const args: string[] = [];
  const parsed = parseArgs(attachDashes(rawArgs, valueNames), {
    string: valueNames,
    boolean: booleanNames,
    collect: valueNames,
    alias: Object.fromEntries(flags.flatMap(({ name, short }) => short ? [[name, short]] : [])),
    unknown: (arg, key) => {
      if (key === undefined) {
        args.push(arg);
        onArgument?.(arg);
        return false;
      }
      const name = arg.replace(/=.*$/s, "");
      const match = name.startsWith("--")
        ? closestMatch(name, flags.map((flag) => `--${flag.name}`))
        : undefined;
      onUnknownFlag(name, `unknown flag${didYouMean(match)}`);
      return false;
    },
  });
  const flagValues = new Map<Name, readonly string[]>();
  for (const name of booleanNames) if (parsed[name] === true) flagValues.set(name, []);
  for (const name of valueNames) {
    const values = parsed[name];
    if (Array.isArray(values) && values.length > 0) flagValues.set(name, values.map(String));
  }
  return { args: [...args, ...parsed._.map(String)], flagValues };
}

/** Changes `--file -` to `--file=-`: the parser takes no value that starts with a dash. */
function attachDashes(args: readonly string[], names: readonly string[]): string[] {
  const takesDash = (at: number): boolean =>
    DASHED_VALUE.test(args[at + 1] ?? "") && names.some((name) => args[at] === `--${name}`);
  return args.flatMap((arg, at) =>
    takesDash(at) ? `${arg}=${args[at + 1]}` : takesDash(at - 1) ? [] : arg
  );
}

/** The left column of help texts. */
export function formatFlag({ name, short, value }: FlagSyntax): string {
  const prefix = short === undefined ? "    " : `-${short}, `;
  return `${prefix}--${name}${value === undefined ? "" : ` ${value}`}`;
}
