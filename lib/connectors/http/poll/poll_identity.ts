/** What a position of `poll` may say about the options, which can have secrets. */
import { isKeyName } from "../../../steps/options/literal_secrets.ts";
import { percentDecoded } from "../../../base/mod.ts";
import { type PollOptions, visitLeaves } from "./poll_options.ts";
import { shortDigestOf } from "./poll_position.ts";

type Redact = (text: string) => string;

/** Texts, and between them the names of words of the options. */
export type Hidden = readonly string[];

/** A shorter word counts only as a whole segment or parameter. */
const WORD_CHARS = 8;
const TOKEN = /(?=[\w:.~%+=-]*\d)[\w:.~%+=-]{12,}/g;

/**
 * Digests of the options that decide which items a page has, without keys. `loose` also leaves out
 * what can be a token as well as the id of an account.
 */
export function identify(options: PollOptions, redact: Redact): { exact: string; loose: string } {
  const { origin, pathname, searchParams } = new URL(options.url);
  const values: string[][] = [...searchParams];
  visitLeaves(options.body, (leaf, path) => values.push([...path, String(leaf)]));
  const { items, next, cursor, page, offset, method, format, since } = options;
  const digest = (change: (text: string) => string) =>
    shortDigestOf(JSON.stringify([
      [origin, ...pathname.split("/").map(change)],
      values.filter((it) => !isKeyName(it.at(-2) ?? "")).map((it) => it.map(change)),
      [items, next, cursor, page, offset, method, format, since?.field, since?.start],
    ]));
  return {
    exact: digest((text) => text),
    loose: digest((text) => text.replaceAll(TOKEN, (word) => redact(word) === word ? word : "")),
  };
}

/** Replaces what a URL or cursor repeats of the options by names, so that it follows a rotated secret. */
export class OptionWords {
  readonly #words = new Map<string, string>();
  readonly #names = new Map<string, string>();
  readonly #pattern: RegExp;

  constructor({ url, headers, body }: PollOptions, private readonly redact: Redact) {
    const { origin, pathname, search, password } = new URL(url);
    this.#add("origin", origin);
    for (const [i, segment] of pathname.split("/").entries()) this.#add(`/${i}`, segment);
    const addLong = (name: string, word: string) => {
      if (word.length >= WORD_CHARS) this.#add(name, word);
    };
    addLong("password", password);
    const pairs = Map.groupBy(search.slice(1).split("&"), (pair) => pair.split("=")[0] ?? "");
    for (const [name, same] of pairs) {
      addLong(`name ${name}`, name);
      for (const [i, pair] of same.entries()) {
        this.#add(`pair ${name} ${i}`, pair);
        addLong(`value ${name} ${i}`, pair.slice(name.length + 1));
      }
    }
    visitLeaves({ headers, body }, (leaf, path) => {
      for (const [i, word] of String(leaf).split(" ").entries()) {
        if (redact(word) !== word) addLong(`${path.join(".").toLowerCase()} ${i}`, word);
      }
    });
    const words = [...this.#names.keys()].sort((a, b) => b.length - a.length).map((word) =>
      word.length >= WORD_CHARS
        ? RegExp.escape(word)
        : `(?<=[/?&])${RegExp.escape(word)}(?=[/?&]|$)`
    );
    this.#pattern = new RegExp(`(${words.join("|")})`);
  }

  /** Undefined if a part of a secret remains. */
  hide(text: string): Hidden | undefined {
    const parts = text.split(this.#pattern);
    if (parts.some((part, i) => i % 2 === 0 && this.redact(part) !== part)) return undefined;
    return parts.map((part, i) => i % 2 === 0 ? part : this.#names.get(part) ?? "");
  }

  /** Undefined if the options lack a word. */
  restore(hidden: Hidden): string | undefined {
    const parts = hidden.map((part, i) => i % 2 === 0 ? part : this.#words.get(part));
    return parts.includes(undefined) ? undefined : parts.join("");
  }

  #add(name: string, word: string): void {
    if (word === "") return;
    const plain = percentDecoded(word);
    for (const [i, form] of [word, plain, encodeURIComponent(plain.toWellFormed())].entries()) {
      const key = shortDigestOf(`${name} ${i}`);
      this.#words.set(key, form);
      if (!this.#names.has(form)) this.#names.set(form, key);
    }
  }
}
