/** Which tables a statement in the log names, and whether their catalog can show all that it has done. */
import type { TableName } from "../../../databases/changes/selection.ts";

/**
 * - `kept`: it changes no row and no column. `reindexed`: the same, but the table can have another key.
 * - `repartitioned`: it moves rows between partitions.
 * - `altered`: the rows can have other values. Every clause that is not known counts as this.
 * - `replaced`: the table can have other rows.
 */
type Kind =
  | "kept"
  | "reindexed"
  | "repartitioned"
  | "altered"
  | "replaced"
  | "truncate";

export type Effect =
  | { readonly kind: Kind; readonly table: TableName }
  /** The catalog shows whether rows have got a value, unless the column has lost its default since. */
  | { readonly kind: "added" | "lostDefault"; readonly table: TableName; readonly column: string }
  | { readonly kind: "renamed"; readonly table: TableName; readonly to: TableName }
  /** All at once, as pairs of the old and the new name. */
  | {
    readonly kind: "renamedColumns";
    readonly table: TableName;
    readonly names: readonly Renaming[];
  }
  | { readonly kind: "droppedSchema"; readonly schema: string };

export type Statement = {
  /** All words that can be a table, in lower case. */
  readonly names: ReadonlySet<string>;
  readonly writesRows: boolean;
  readonly effects: readonly Effect[];
};

/** What the log says about the connection of a statement. */
export type Session = {
  /** The default one. */
  readonly database: string;
  readonly sqlMode?: number | undefined;
  /** A name can be that of a temporary table, which hides the real one. */
  readonly hasTemporaryTables?: boolean | undefined;
};

type Renaming = readonly [from: string, to: string];
/** `word`: in lower case; empty if it was quoted. */
type Token = { readonly text: string; readonly word: string };

/** Bits of `sql_mode`. */
const ANSI_QUOTES = 1 << 2;
const NO_BACKSLASH_ESCAPES = 1 << 20;
const COMMENT = String.raw`/\*M?!\d*|/\*.*?\*/|\*/|(?:#|--\s)[^\n]*`;
const BARE = String.raw`([\w$\u0080-\uffff]+|\S)`;
const WRITES = /^(insert|update|delete|replace|load|select|with|call|do)$/;
const INDEXES = "index|key|unique|fulltext|spatial|foreign|check|constraint";
const KEEPS_ROWS = new RegExp(
  `^((add|drop|alter|rename) (${INDEXES})|(disable|enable) keys|` +
    "(add|coalesce|rebuild|analyze|optimize|check) partition|remove partitioning|partition by|" +
    "(default )?(character set|charset|collate)|" +
    "algorithm|lock|force|comment|auto_increment|row_format|key_block_size|stats_\\w+|engine = innodb)( |$)",
);
const ADDS_COLUMN = /^add (?!(system|period) )(?!.* primary key)/;
const DROPS_DEFAULT = /^alter .* (drop default|set default .*\bnull\b)/;
const KEEPS_DEFAULT = /^alter .* set (default|visible|invisible)( |$)/;

export function parseStatement(text: string, session: Session): Statement {
  const tokens = new Tokens(tokenize(text, session.sqlMode ?? 0), session.database);
  const names = tokens.names();
  // MariaDB: `set statement a = 1 for …`.
  if (tokens.take("set", "statement")) { while (tokens.hasMore && tokens.next().word !== "for"); }
  if (WRITES.test(tokens.peek)) return { names, writesRows: true, effects: [] };
  const effects = effectsOf(tokens);
  return {
    names,
    writesRows: false,
    effects: session.hasTemporaryTables ? effects.flatMap(doubt) : effects,
  };
}

/** It may have hit a temporary table or the real one. */
function doubt(effect: Effect): Effect[] {
  if (effect.kind === "droppedSchema" || effect.kind === "kept") return [effect];
  const tables = effect.kind === "renamed" ? [effect.table, effect.to] : [effect.table];
  return tables.map((table) => ({ kind: "replaced", table }));
}

function effectsOf(tokens: Tokens): Effect[] {
  const verb = tokens.next().word;
  if (verb === "truncate") {
    return tokens.take("table"), [{ kind: "truncate", table: tokens.table() }];
  }
  const isLossy = tokens.skip("or", "replace", "online", "ignore").includes("ignore");
  if (verb === "drop" && tokens.skip("database", "schema").length > 0) {
    return tokens.skipCondition(), [{ kind: "droppedSchema", schema: tokens.next().text }];
  }
  if (tokens.take("unique", "index") || (verb === "drop" && tokens.take("index"))) {
    while (tokens.hasMore && tokens.next().word !== "on");
    return [{ kind: "reindexed", table: tokens.table() }];
  }
  if (tokens.skip("table", "tables").length === 0) return [];
  const isConditional = tokens.skipCondition();
  if (verb === "alter") return alterationsOf(tokens.table(), tokens, isLossy);
  // A table that exists stays as it is; one that was dropped before is read anyway.
  if (verb === "create") {
    return [{ kind: isConditional ? "kept" : "replaced", table: tokens.table() }];
  }
  return tokens.clauses().flatMap((clause): Effect[] => {
    const table = clause.table();
    if (verb === "drop") return [{ kind: "replaced", table }];
    while (clause.hasMore && clause.next().word !== "to");
    return verb === "rename" ? [{ kind: "renamed", table, to: clause.table() }] : [];
  });
}

function alterationsOf(table: TableName, tokens: Tokens, isLossy: boolean): Effect[] {
  if (tokens.skip("wait", "nowait").includes("wait")) tokens.next();
  const names: Renaming[] = [];
  const effects = tokens.clauses().flatMap((clause): Effect[] => {
    const { words } = clause;
    if (KEEPS_ROWS.test(words) && !/\bprimary key\b/.test(words) && !isLossy) {
      return [{ kind: /^drop |\bunique\b/.test(words) ? "reindexed" : "kept", table }];
    }
    if (/^reorganize partition/.test(words) && !isLossy) return [{ kind: "repartitioned", table }];
    if (clause.take("exchange")) {
      while (clause.hasMore && clause.next().word !== "table");
      return [{ kind: "replaced", table }, { kind: "replaced", table: clause.table() }];
    }
    if (
      /^(drop|truncate|import|discard|convert) (partition|table|tablespace)( |$)/.test(words) ||
      isLossy
    ) {
      return [{ kind: "replaced", table }];
    }
    if (clause.take("rename", "column") || clause.take("change")) {
      clause.skip("column");
      clause.skipCondition();
      const from = clause.next().text;
      clause.skip("to");
      names.push([from, clause.next().text]);
    } else if (clause.take("rename")) {
      clause.skip("to", "as");
      return [{ kind: "renamed", table, to: clause.table() }];
    } else if (ADDS_COLUMN.test(words) || DROPS_DEFAULT.test(words)) {
      const kind = clause.next().word === "add" ? "added" : "lostDefault";
      clause.skip("column");
      clause.skipCondition();
      return [{ kind, table, column: clause.next().text }];
    } else if (KEEPS_DEFAULT.test(words)) return [{ kind: "kept", table }];
    return [{ kind: "altered", table }];
  });
  return names.length > 0 ? [{ kind: "renamedColumns", table, names }, ...effects] : effects;
}

function tokenize(statement: string, sqlMode: number): Token[] {
  const hasEscapes = (sqlMode & NO_BACKSLASH_ESCAPES) === 0;
  const within = (quote: string, escapes: boolean): string =>
    `${quote}((?:${escapes ? `[^${quote}\\\\]|\\\\.` : `[^${quote}]`}|${quote}${quote})*)${quote}`;
  const parts = [
    COMMENT,
    within("`", false),
    within('"', hasEscapes && (sqlMode & ANSI_QUOTES) === 0),
    within("'", hasEscapes),
    BARE,
  ];
  return statement.matchAll(new RegExp(parts.join("|"), "gs")).flatMap(
    ([, name, quoted, string, bare]): Token[] => {
      if (bare !== undefined) return [{ text: bare, word: bare.toLowerCase() }];
      const text = name?.replaceAll("``", "`") ?? quoted?.replaceAll('""', '"') ??
        (string === undefined ? undefined : "");
      return text === undefined ? [] : [{ text, word: "" }];
    },
  ).toArray();
}

class Tokens {
  #at = 0;

  constructor(private readonly tokens: readonly Token[], private readonly database: string) {}

  get hasMore(): boolean {
    return this.#at < this.tokens.length;
  }

  get peek(): string {
    return this.tokens[this.#at]?.word ?? "";
  }

  /** With `_` for what is quoted. */
  get words(): string {
    return this.tokens.map(({ word }) => word || "_").join(" ");
  }

  next(): Token {
    return this.tokens[this.#at++] ?? { text: "", word: "" };
  }

  /** Takes all of the words, or none. */
  take(...words: string[]): boolean {
    const isThere = words.every((word, i) => this.tokens[this.#at + i]?.word === word);
    if (isThere) this.#at += words.length;
    return isThere;
  }

  /** Takes those of the words that come next, each once. */
  skip(...words: string[]): string[] {
    return words.filter((word) => this.take(word));
  }

  skipCondition(): boolean {
    return this.take("if", "exists") || this.take("if", "not", "exists");
  }

  table(): TableName {
    const first = this.next().text;
    return this.take(".")
      ? { schema: first, name: this.next().text }
      : { schema: this.database, name: first };
  }

  names(): Set<string> {
    return new Set(this.tokens.map(({ text }) => text.toLowerCase()));
  }

  /** Splits the rest at the commas outside of parentheses. */
  clauses(): Tokens[] {
    const clauses: Token[][] = [[]];
    for (let depth = 0; this.hasMore;) {
      const token = this.next();
      depth += token.word === "(" ? 1 : token.word === ")" ? -1 : 0;
      if (token.word === "," && depth === 0) clauses.push([]);
      else clauses.at(-1)?.push(token);
    }
    return clauses.map((tokens) => new Tokens(tokens, this.database));
  }
}
