/**
 * Most records of a source have the same fields in the same order. One pattern then checks them,
 * which is several times faster than parsing or scanning each.
 */
import { type Entry, InvalidJsonError, membersOf, quoteString } from "./scan.ts";

const STRING = String.raw`"[^"\\\0-\x1f]*(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})[^"\\\0-\x1f]*)*"`;
const SCALAR = String.raw`${STRING}|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|null|true|false`;

/** Matches only valid JSON, with at most `depth` objects or lists in each other. */
export function valuePattern(depth: number): string {
  if (depth === 0) return SCALAR;
  const value = `(?:${valuePattern(depth - 1)})`;
  return String.raw`${SCALAR}|\{(?:${STRING}: ?${value}(?:, ?(?=")|(?=\})))*\}` +
    String.raw`|\[(?:${value}(?:, ?(?![ \]])|(?=\])))*\]`;
}

/** A longer match could overflow the stack. */
export const MAX_MATCHED_CHARS = 8_192;
/** Beyond them, a pattern is slow to compile. */
const [MAX_NAMES, MAX_NESTED_NAMES, MAX_DEPTH] = [100, 8, 3];
/** Of the layouts that are kept for added fields. */
const MAX_EXTENSIONS = 64;

type Nested = { readonly index: number; readonly name: string };

/** The names of an object, which are distinct, in their order. */
export class Layout {
  /** What stands between the previous value, or the opening brace, and each value. */
  readonly separators: readonly string[];
  /** Of an object without its values. */
  readonly punctuationChars: number;
  /** Otherwise a dot in a path always leads into a value. */
  readonly hasDottedName: boolean;
  readonly #reductions: Layout[] = [];
  readonly #renamings: Layout[] = [];
  readonly #indexes: ReadonlyMap<string, number>;
  readonly #extensions = new Map<string, Layout>();
  readonly #nested = new Map<string, Nested | undefined>();

  /** `prefixes`: each name as it is written, with its colon. */
  constructor(
    readonly names: readonly string[],
    readonly prefixes: readonly string[] = names.map((name) => `${quoteString(name)}:`),
  ) {
    this.separators = prefixes.map((prefix, i) => i === 0 ? prefix : `,${prefix}`);
    this.punctuationChars = this.separators.join("").length + 2;
    this.hasDottedName = names.some((name) => name.includes("."));
    this.#indexes = new Map(names.map((name, i) => [name, i]));
  }

  indexOf(name: string): number | undefined {
    return this.#indexes.get(name);
  }

  /** For a path of two names, the index of the first. Undefined if it can mean something else. */
  findNested(path: string): Nested | undefined {
    if (this.#nested.has(path)) return this.#nested.get(path);
    const [first = "", name, third] = path.split(".");
    const index = this.hasDottedName || third !== undefined ? undefined : this.indexOf(first);
    const nested = index === undefined || name === undefined ? undefined : { index, name };
    if (this.#nested.size < MAX_EXTENSIONS) this.#nested.set(path, nested);
    return nested;
  }

  without(index: number): Layout {
    const { names, prefixes } = this;
    return this.#reductions[index] ??= new Layout(
      names.toSpliced(index, 1),
      prefixes.toSpliced(index, 1),
    );
  }

  /** No field may have `name` yet. */
  renamed(index: number, name: string): Layout {
    const known = this.#renamings[index];
    if (known?.names[index] === name) return known;
    return this.#renamings[index] = new Layout(
      this.names.with(index, name),
      this.prefixes.with(index, `${quoteString(name)}:`),
    );
  }

  /** With a new last field. */
  with(name: string): Layout {
    let layout = this.#extensions.get(name);
    if (layout !== undefined) return layout;
    layout = new Layout([...this.names, name], [...this.prefixes, `${quoteString(name)}:`]);
    if (this.#extensions.size < MAX_EXTENSIONS) this.#extensions.set(name, layout);
    return layout;
  }
}

/** The sticky `pattern` matches valid JSON with the layout. `isCompact`: without space between its fields. */
export type Fit = {
  readonly layout: Layout;
  readonly isCompact: boolean;
  readonly pattern: RegExp;
};

/** The names of an object, and the JSON of their values. */
export type Fields = { readonly names: readonly string[]; readonly values: readonly string[] };

/** Texts that do not fit before the first pattern is made, and at most between two. */
const [FIRST_MISSES, MAX_MISSES] = [8, 65_536];

/** Learns the layout of the texts that it gets. */
export class LayoutMatcher {
  #known: Fit | undefined;
  /** The pattern of `#known` with a group for each value. */
  #cutter: RegExp | undefined;
  /** Misses less matches. */
  #balance = 0;
  #missesToLearn = FIRST_MISSES;

  /** Undefined unless `text` is valid JSON with the known layout. */
  find(text: string): Fit | undefined {
    const known = this.#known;
    if (known !== undefined && text.length <= MAX_MATCHED_CHARS) {
      const { pattern } = known;
      pattern.lastIndex = 0;
      if (pattern.test(text) && pattern.lastIndex === text.length) {
        if (this.#balance > 0) this.#balance--;
        return known;
      }
    }
    if (++this.#balance >= this.#missesToLearn) this.#learn(text);
    return undefined;
  }

  /** As `fieldsOf`, and several times as fast for the known layout. */
  cut(text: string): Fields | undefined {
    const match = text.length <= MAX_MATCHED_CHARS ? this.#cutter?.exec(text) : undefined;
    if (match) {
      if (this.#balance > 0) this.#balance--;
      return { names: (this.#known as Fit).layout.names, values: match.slice(1) };
    }
    if (++this.#balance >= this.#missesToLearn) this.#learn(text);
    return fieldsOf(text);
  }

  #learn(text: string): void {
    [this.#balance, this.#missesToLearn] = [0, Math.min(MAX_MISSES, 2 * this.#missesToLearn)];
    const members = text.length <= MAX_MATCHED_CHARS ? scan(text) : [];
    const isNested = members.map(({ text, valueAt }) => "{[".includes(text.charAt(valueAt)));
    const names = members.map(({ key }) => key);
    const isSuitable = names.length > 0 && names.length <= MAX_NAMES &&
      new Set(names).size === names.length && isNested.filter(Boolean).length <= MAX_NESTED_NAMES;
    if (!isSuitable) return;
    const prefixes = members.map(({ text, valueAt }) => text.slice(0, valueAt));
    // A scan does not look inside names.
    if (!prefixes.every((prefix) => PREFIX.test(prefix))) return;
    const isCompact = text.length === members.reduce((sum, it) => sum + it.text.length + 1, 1);
    const sourceWith = (group: string): string => {
      const fields = prefixes.map((prefix, i) =>
        `${escape(prefix)}${group}${valuePattern(isNested[i] ? MAX_DEPTH : 0)})`
      );
      return `\\{${fields.join(isCompact ? "," : ", ?")}\\}`;
    };
    // V8 compiles a pattern at its first use.
    const pattern = new RegExp(sourceWith("(?:"), "y");
    this.#cutter = new RegExp(`^${sourceWith("(")}$`);
    this.#known = { layout: new Layout(names, prefixes), isCompact, pattern };
  }
}

/** Undefined if `text` is not an object. Throws InvalidJsonError. */
export function fieldsOf(text: string): Fields | undefined {
  const members = membersOf(text);
  return members && {
    names: members.map(({ key }) => key),
    values: members.map(({ text, valueAt }) => text.slice(valueAt)),
  };
}

const PREFIX = new RegExp(`^${STRING}: ?$`);

function scan(text: string): readonly Entry[] {
  try {
    return membersOf(text) ?? [];
  } catch (error) {
    if (error instanceof InvalidJsonError) return [];
    throw error;
  }
}

function escape(text: string): string {
  return text.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&");
}
