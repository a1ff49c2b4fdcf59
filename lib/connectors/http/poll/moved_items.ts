/** Finds the items of the last poll again, after deletions have moved them to an earlier page. */
import type { StepContext } from "../../../steps/step.ts";
import { inSlices } from "../../../steps/in_slices.ts";
import type { PageCursor } from "./page_request.ts";
import type { Counts } from "./page_signs.ts";
import type { NextPage } from "./pages.ts";
import type { PollOptions } from "./poll_options.ts";
import { digestOfAll, findSeen, type Seen } from "./poll_position.ts";
import { type PollState, START } from "./poll_state.ts";

export type ReadPage = (place: PageCursor, before: Counts) => Promise<{
  readonly digests: readonly string[];
  readonly read: Counts;
  readonly nextPage: NextPage;
}>;

/** A parameter that counts pages or items, such as `page=3`, `$skip=20` or `page[offset]=20`. */
const COUNTER = /(^p|page|pagenumber|number\]|offset\]?|skip|start|startat|startindex)$/i;

/** Whether the items of a page depend on how many are before it. A cursor names an item instead. */
export function isCountedPlace(place: PageCursor, { page, offset }: PollOptions): boolean {
  if (place.kind === "value") return (page ?? offset) !== undefined;
  return place.kind === "link" &&
    [...new URL(place.text).searchParams].some(([name, it]) =>
      COUNTER.test(name) && /^\d+$/.test(it)
    );
}

/** Returns the state behind the last of the `seen` items; undefined if the first `maxPages` pages have none. */
export async function findMovedItems(
  seen: Seen,
  maxPages: number,
  readPage: ReadPage,
  context: StepContext,
): Promise<Pick<PollState, "place" | "read" | "seen"> | undefined> {
  let found: Pick<PollState, "place" | "read" | "seen"> | undefined;
  let { place, read } = START;
  for (let pageCount = 0; pageCount < maxPages; pageCount++) {
    const page = await readPage(place, read);
    const count = (await inSlices(context, findSeen(seen, page.digests))).lastIndexOf(true) + 1;
    if (count === 0 && found !== undefined) break;
    if (count > 0) {
      const digests = page.digests.slice(0, count);
      const prefix = await inSlices(context, digestOfAll(digests, ""));
      found = { place, read, seen: { count, prefix, digests } };
    }
    // The items can lie on both sides of the end of a page.
    if (page.nextPage.kind !== "next" || (found && count < page.digests.length)) break;
    place = page.nextPage.place;
    read = page.read;
  }
  return found;
}
