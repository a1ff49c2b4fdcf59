import { equalItems } from "../../../base/mod.ts";

/** Entries that each of the two caches holds. */
const CAPACITY = 4_096;
/** Longer strings and lists are hardly ever equal. */
const MAX_STRING_LENGTH = 64;
const MAX_LIST_LENGTH = 16;

/**
 * Interns strings and lists of strings, so that 200,000 services in one region store its name once.
 * A full cache is cleared as a whole: common values are soon back.
 */
export class StringPool {
  readonly #strings = new Map<string, string>();
  readonly #lists = new Map<string, readonly string[]>();

  /** Returns an equal string, the same object for as many callers as possible. */
  intern(string: string): string {
    if (string.length > MAX_STRING_LENGTH) return string;
    const known = this.#strings.get(string);
    if (known !== undefined) return known;
    if (this.#strings.size >= CAPACITY) this.#strings.clear();
    this.#strings.set(string, string);
    return string;
  }

  internList(list: readonly string[]): readonly string[] {
    if (list.length > MAX_LIST_LENGTH) return list;
    const key = list.join("\n");
    const known = this.#lists.get(key);
    // Strings may contain line breaks, so different lists may have the same key.
    if (known !== undefined && equalItems(known, list)) return known;
    if (key.length > MAX_STRING_LENGTH * MAX_LIST_LENGTH) return list;
    if (this.#lists.size >= CAPACITY) this.#lists.clear();
    this.#lists.set(key, list);
    return list;
  }
}
