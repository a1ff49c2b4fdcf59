/** The ids of the records of one write, as text: each is the distance from the previous number, and its part. */
import type { DeliveryId } from "../../../../model/record/mod.ts";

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

/** The ids of earlier writes. */
export class WrittenIds {
  readonly #ids = new Set<string>();

  /** Throws SyntaxError unless `encodeIds` has made the texts. */
  constructor(lists: readonly string[]) {
    for (const list of lists) {
      let number = 0n;
      for (const item of list.split(",")) {
        const [, distance = "?", part] = /^(-?\d{1,20})(\D.*|)$/s.exec(item) ?? [];
        this.#ids.add(`${number += BigInt(distance)}${part}`);
      }
    }
  }

  /** A record that was written whole includes the parts that an edit splits it into. */
  has({ number, part }: Id): boolean {
    if (this.#ids.size === 0) return false;
    for (let end = 0; (end = part.indexOf("/", end)) >= 0; end++) {
      if (this.#ids.has(`${number}${part.slice(0, end)}`)) return true;
    }
    return this.#ids.has(`${number}${part}`);
  }
}
