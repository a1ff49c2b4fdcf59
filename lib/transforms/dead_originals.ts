/** Ids that are remembered at least, of each kind. */
const RECENT_IDS = 50_000;

/** Notices that `dedupe` has dropped a record for one that is a dead letter. Either can come first. */
export class DeadOriginals {
  readonly #dead = new RecentIds();
  readonly #duplicated = new RecentIds();

  constructor(private readonly onFound: () => void) {}

  onDuplicateOf(id: number): void {
    if (this.#dead.has(id)) this.onFound();
    else this.#duplicated.add(id);
  }

  onDeadLetter(id: number): void {
    if (this.#duplicated.has(id)) this.onFound();
    else this.#dead.add(id);
  }
}

class RecentIds {
  #newer = new Set<number>();
  #older = new Set<number>();

  has(id: number): boolean {
    return this.#newer.has(id) || this.#older.has(id);
  }

  add(id: number): void {
    if (this.#newer.add(id).size < RECENT_IDS) return;
    this.#older = this.#newer;
    this.#newer = new Set();
  }
}
