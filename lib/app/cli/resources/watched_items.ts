export type Change<Item> = {
  readonly event: "added" | "modified" | "removed";
  readonly item: Item;
};

/**
 * What a watch has shown. It turns the messages of streams into changes, so that a stream which starts
 * with the whole state again repeats nothing, and shows what was removed meanwhile.
 */
export class WatchedItems<Item> {
  readonly #shown = new Map<string, Item>();
  /** The state that a stream starts with, until it is complete. */
  #listed: Map<string, Item> | undefined;

  constructor(private readonly isSame: (a: Item, b: Item) => boolean) {}

  get isListing(): boolean {
    return this.#listed !== undefined;
  }

  startList(): void {
    this.#listed = new Map();
  }

  endList(): Change<Item>[] {
    const listed = this.#listed;
    if (listed === undefined) return [];
    this.#listed = undefined;
    const ids = new Set([...this.#shown.keys(), ...listed.keys()]);
    return [...ids].sort().flatMap((id) => this.set(id, listed.get(id)));
  }

  /** Without an item, the id is removed. */
  set(id: string, item: Item | undefined): Change<Item>[] {
    const items = this.#listed ?? this.#shown;
    const previous = items.get(id);
    if (item === undefined) items.delete(id);
    else items.set(id, item);
    if (this.isListing) return [];
    if (previous === undefined) return item === undefined ? [] : [{ event: "added", item }];
    if (item === undefined) return [{ event: "removed", item: previous }];
    return this.isSame(previous, item) ? [] : [{ event: "modified", item }];
  }
}
