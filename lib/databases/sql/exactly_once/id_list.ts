/** The ids of the records of one write, as text: each is the distance from the previous number, and its part. */
import type { DeliveryId } from "../../../model/record/mod.ts";
import { appendTo } from "../../../base/mod.ts";

export type Id = Pick<DeliveryId, "number" | "part">;

export type IdRange = { readonly first: bigint; readonly last: bigint };

export function rangeOf(ids: readonly Id[]): IdRange {
  let first = ids[0]?.number ?? 0n;
  let last = first;
  for (const { number } of ids) {
    if (number > last) last = number;
    else if (number < first) first = number;
  }
  return { first, last };
}

export function encodeIds(ids: readonly Id[]): string {
  let previous = 0n;
  return ids.map(({ number, part }) => {
    const distance = Number(number - previous);
    const text = Number.isSafeInteger(distance) ? distance + part : `${number - previous}${part}`;
    previous = number;
    return text;
  }).join();
}

const LABELS = /\/(\d+)=([\w-]+)\.([\w-]+)/g;

/** A part in the two forms in which it is compared. `version` is empty without a label. */
function formsOf({ number, part }: Id): { byIndex: string; byContent: string; version: string } {
  const text = `${number}${part}`;
  if (!part.includes("=")) return { byIndex: text, byContent: text, version: "" };
  return {
    byIndex: text.replace(LABELS, "/$1"),
    byContent: text.replace(LABELS, "=$3"),
    version: Array.from(part.matchAll(LABELS), (match) => match[2])[0] ?? "",
  };
}

/**
 * The ids of earlier writes. Within a version of the pipeline, parts are compared by their indexes, since
 * their content can depend on the time. Between versions an index can name another item, so the content counts.
 */
export class WrittenIds {
  /** The versions that have written each form. */
  readonly #ids = new Map<string, string[]>();

  /** Throws SyntaxError unless `encodeIds` has made the texts. */
  constructor(lists: readonly string[]) {
    for (const list of lists) {
      let number = 0n;
      for (const item of list.split(",")) {
        const [, distance = "?", part = ""] = /^(-?\d{1,20})(\D.*|)$/s.exec(item) ?? [];
        number += BigInt(distance);
        const { byIndex, byContent, version } = formsOf({ number, part });
        appendTo(this.#ids, byIndex, version);
        if (version !== "") appendTo(this.#ids, byContent, version);
      }
    }
  }

  /** A record that was written whole includes the parts that an edit splits it into. */
  has({ number, part }: Id): boolean {
    if (this.#ids.size === 0) return false;
    for (let end = 0; (end = part.indexOf("/", end)) >= 0; end++) {
      if (this.#hasExactly({ number, part: part.slice(0, end) })) return true;
    }
    return this.#hasExactly({ number, part });
  }

  #hasExactly(id: Id): boolean {
    const { byIndex, byContent, version } = formsOf(id);
    const isSame = (other: string): boolean => other === version || other === "" || version === "";
    return (this.#ids.get(byIndex) ?? []).some(isSame) ||
      !(this.#ids.get(byContent) ?? []).every(isSame);
  }
}
