import type { Millis } from "../../../../lib/base/mod.ts";
import { type Item, itemKey } from "../item.ts";

/** When services have got records again that had failed there. */
export class Retries {
  /** Host and item. */
  readonly #failed = new Set<string>();
  readonly #retries: { readonly host: string; readonly item: Item; readonly at: Millis }[] = [];

  constructor(private readonly now: () => Millis) {}

  onFailed(host: string, item: Item): void {
    this.#failed.add(`${host} ${itemKey(item)}`);
  }

  onCall(host: string, items: readonly Item[]): void {
    const retried = items.filter((item) => this.#failed.has(`${host} ${itemKey(item)}`));
    for (const item of retried) this.#retries.push({ host, item, at: this.now() });
  }

  /** The last retry of a record that does not come after this one in its stream. */
  lastBefore(host: string, { stream, n }: Item): Millis | undefined {
    return this.#retries.findLast((it) =>
      it.host === host && it.item.stream === stream && it.item.n <= n
    )?.at;
  }
}
