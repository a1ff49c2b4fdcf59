/** What a statement in the log does to tables. What is not known to keep rows is taken to change them. */

export type TableName = { readonly schema: string; readonly name: string };

export type Effect =
  | { readonly kind: "truncate"; readonly table: TableName }
  /** `replaced`: it has other rows. `altered`: they can have other values. `reindexed`: it can have another key. */
  | { readonly kind: "replaced" | "altered" | "reindexed" | "kept"; readonly table: TableName }
  /** By columns that are null. */
  | { readonly kind: "extended"; readonly table: TableName; readonly column: string }
  | { readonly kind: "renamed"; readonly table: TableName; readonly to: TableName }
  /** All at once, as pairs of the old and the new name. */
  | {
    readonly kind: "renamedColumns";
    readonly table: TableName;
    readonly names: readonly Renaming[];
  }
  | { readonly kind: "droppedSchema"; readonly schema: string }
  /** It writes rows. `names`: all words that can be a table. */
  | { readonly kind: "written"; readonly names: ReadonlySet<string> };

type Renaming = readonly [from: string, to: string];
/** `word`: in lower case; empty if it was quoted. */
type Token = { readonly text: string; readonly word: string };

const TOKEN =
  /\/\*M?!\d*|\/\*.*?\*\/|\*\/|(?:#|--\s)[^\n]*|`((?:[^`]|``)*)`|"((?:[^"\\]|""|\\.)*)"|'((?:[^'\\]|''|\\.)*)'|([\w$\u0080-\uffff]+|\S)/gs;
const WRITES = /^(insert|update|delete|replace|load|select|with|call|do)$/;
const INDEXES = "index|key|unique|fulltext|spatial|foreign|check|constraint";
const KEEPS_ROWS = new RegExp(
  `^((add|drop|alter|rename) (${INDEXES})|alter .*(default|visible|invisible)|(disable|enable) keys|` +
    "(add|coalesce|reorganize|rebuild|analyze|optimize|check|remove) partition\\w*|partition by|" +
    "(default )?(character set|charset|collate)|" +
    "algorithm|lock|force|comment|auto_increment|row_format|key_block_size|stats_\\w+|engine = innodb)\\b",
);
/** With these, existing rows get a value. */
const FILLS =
  /\b(not null|default (?!null\b)|auto_increment|serial|as|primary|key|timestamp)\b|^add (column )?\(/;

/** `database`: the default of its session. */
export function effectsOf(statement: string, database: string): Effect[] {
  const tokens = new Tokens(tokenize(statement), database);
  // MariaDB: `set statement a = 1 for …`.
  if (tokens.take("set", "statement")) { while (tokens.hasMore && tokens.next().word !== "for"); }
  if (WRITES.test(tokens.peek)) return [{ kind: "written", names: tokens.names() }];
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
    if (clause.take("exchange")) {
      while (clause.hasMore && clause.next().word !== "table");
      return [{ kind: "replaced", table }, { kind: "replaced", table: clause.table() }];
    }
    if (/^(drop|truncate|import|discard|convert) (partition|table)/.test(words) || isLossy) {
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
    } else if (clause.take("add") && !FILLS.test(words) && !/^add (system|period)\b/.test(words)) {
      clause.skip("column");
      clause.skipCondition();
      return [{ kind: "extended", table, column: clause.next().text }];
    }
    return [{ kind: "altered", table }];
  });
  return names.length > 0 ? [{ kind: "renamedColumns", table, names }, ...effects] : effects;
}

function tokenize(statement: string): Token[] {
  return statement.matchAll(TOKEN).flatMap(([, name, quoted, string, bare]): Token[] => {
    if (bare !== undefined) return [{ text: bare, word: bare.toLowerCase() }];
    const text = name?.replaceAll("``", "`") ?? quoted?.replaceAll('""', '"') ??
      (string === undefined ? undefined : "");
    return text === undefined ? [] : [{ text, word: "" }];
  }).toArray();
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
