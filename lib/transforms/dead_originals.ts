/** Ids that are remembered at least, of each kind. */
const RECENT_IDS = 50_000;

/** Knows which records of `dedupe` are dead letters, and notices if it has dropped a duplicate of one before. */
export class DeadOriginals {
  readonly #dead = new RecentIds();
  readonly #duplicated = new RecentIds();

  constructor(private readonly onFound: () => void) {}

  has(id: number): boolean {
    return this.#dead.has(id);
  }

  onDuplicateOf(id: number): void {
    this.#duplicated.add(id);
  }

  onDeadLetter(id: number): void {
    this.#dead.add(id);
    if (this.#duplicated.has(id)) this.onFound();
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
