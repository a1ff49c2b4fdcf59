/** What differs between the requests of a lookup. `body` is JSON on one line, or empty. */
export type Question = { readonly url: string; readonly body: string };

/** Returns the key for the cache. */
export function toKey({ url, body }: Question): string {
  return `${url}\n${body}`;
}

export function toQuestion(key: string): Question {
  const at = key.lastIndexOf("\n");
  return { url: key.slice(0, at), body: key.slice(at + 1) };
}
