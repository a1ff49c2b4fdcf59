/** Synchronous work that yields wherever it may pause. */
export type Work<T> = Generator<void, T, void>;

/** Cheap items between two yields. */
const ITEMS_PER_YIELD = 64;

/** Runs the work without a pause. */
export function finish<T>(work: Work<T>): T {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
  }
}

/** Visits the items of a list that can be long, and yields in between. */
export function* forEachYielding<T>(
  items: readonly T[],
  visit: (item: T, index: number) => void,
): Work<void> {
  for (let i = 0; i < items.length; i++) {
    if (i % ITEMS_PER_YIELD === 0) yield;
    visit(items[i] as T, i);
  }
}

/** Maps the items of a list that can be long, and yields in between. */
export function* mapYielding<T, U>(
  items: readonly T[],
  map: (item: T, index: number) => U,
): Work<U[]> {
  const mapped = new Array<U>(items.length);
  yield* forEachYielding(items, (item, i) => mapped[i] = map(item, i));
  return mapped;
}
