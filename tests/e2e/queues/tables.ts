import { DatabaseSync } from "node:sqlite";
import { until } from "../../support/until.ts";

export type Counts = { readonly rows: number; readonly ids: number };

/** Waits until the table `orders` has at least so many distinct ids. */
export function waitForIds(path: string, count: number): Promise<Counts> {
  let state = "";
  return until(`${count} ids in ${path}`, () => {
    try {
      using database = new DatabaseSync(path, { readOnly: true });
      const query = "select count(*) as rows, count(distinct id) as ids from orders";
      const counts = { ...database.prepare(query).get() } as Counts;
      state = JSON.stringify(counts);
      return counts.ids >= count ? counts : undefined;
    } catch (error) {
      // The table does not exist yet, or is locked.
      state = String(error);
      return undefined;
    }
  }, { state: () => state });
}
