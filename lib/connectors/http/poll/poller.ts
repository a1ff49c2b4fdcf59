/** Goes through the pages of an API, again and again. */
import { mapYielding, type Work } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { JsonObject } from "../../../model/record/mod.ts";
import { endsWithInput, PermanentError, type StepContext, warnOnce } from "../../../steps/step.ts";
import { inSlices } from "../../../steps/in_slices.ts";
import {
  type Content,
  describeFields,
  findItemLimit,
  type Item,
  readContent,
} from "./page_content.ts";
import { PageError, type PageResponse, TRUST } from "./page_fetch.ts";
import { findMovedItems, isCountedPlace, type ReadPage } from "./moved_items.ts";
import type { PageMemory } from "./page_memory.ts";
import { PageReader } from "./page_reader.ts";
import { textOf } from "../form_body.ts";
import { FIRST, type PageCursor, type PageRequest, requestFor } from "./page_request.ts";
import type { Counts } from "./page_signs.ts";
import { findNextPage, type NextPage, valueAt } from "./pages.ts";
import type { PollOptions } from "./poll_options.ts";
import {
  digestOf,
  digestOfAll,
  findSeen,
  NOTHING_SEEN,
  shortDigestOf,
  STORED_CHARS,
  without,
} from "./poll_position.ts";
import type { PollRun } from "./poll_run.ts";
import { endScan, scanPage, type ScanRule, type Trace } from "./poll_scan.ts";
import { type PollState, START } from "./poll_state.ts";
import { formatLevel, levelOf } from "./since.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";

const WARNINGS = {
  scroll: { code: "input_missed", isEvent: true },
  moved: { code: "input_missed", isEvent: true },
  repeats: { code: "input_read_again", isEvent: true },
} as const;

type Page = Content & {
  readonly digests: readonly string[];
  /** Of all its rows. */
  readonly digest: string;
  readonly traces: readonly Trace[];
  readonly read: Counts;
  readonly nextPage: NextPage;
};

/** A page without its texts, which must not stay in memory while the next one waits for it. */
type TakenPage = Pick<Page, "digests" | "digest" | "read" | "nextPage"> & {
  readonly rowCount: number;
  readonly isEnd: boolean;
  readonly hasNew: boolean;
};

/** The page before, if it can have got more items since it was read. */
type OpenPage = { readonly rowCount: number; readonly state: PollState };

/** What a poll knows of the pages before the next one. */
type Before = {
  /** Whether the place of the page comes from an earlier poll. */
  readonly isStored: boolean;
  /** Whether the page has the cursor of the one before. */
  readonly isRepeat: boolean;
  /** The digest of the page before. */
  readonly previous: string;
  readonly open: OpenPage | undefined;
};

/** Items of the first page that are compared to notice a change. */
const HEAD_ITEMS = 32;

export class Poller {
  readonly #reader: PageReader;
  readonly #host: string;
  readonly #rule: ScanRule;
  /** Whether any page had the path in `items`. */
  #hasPath = false;
  /** Why `items` looks wrong, unless a later page has it. */
  #missingPath: string | undefined;
  /** The rows of a numbered page that is known to be full. */
  #fullRowCount: number | undefined;
  /** The first items of the first page, if this run has read that. */
  #head: string | undefined;

  constructor(
    private readonly options: PollOptions,
    private readonly context: StepContext,
    private readonly run: PollRun,
    private readonly signal: AbortSignal,
    private readonly memory: PageMemory,
  ) {
    const { url, since, order } = options;
    this.#reader = new PageReader(options, context, signal, memory);
    this.#host = new URL(url).host;
    // With `since`, an old item can have changed.
    this.#rule = { since, stopsEarly: order === "newest_first" && since === undefined };
  }

  async keepPolling(): Promise<void> {
    const { options: { interval, resume }, context, run, signal } = this;
    const { status, timers, clock, mode } = context;
    try {
      for (;;) {
        if (run.dueAt > 0) {
          await sleep(timers, Math.max(0, run.dueAt - clock.monotonic()), signal);
          if (!resume) run.reset(undefined);
          run.dueAt = 0;
        }
        // The rest of an interrupted poll does not have what is new since its start.
        const isInterrupted = run.state.scan?.startedAt !== undefined;
        const problem = await this.#poll() ?? (isInterrupted ? await this.#poll() : undefined);
        if (endsWithInput(mode) && problem !== undefined) throw new PermanentError(problem);
        if (endsWithInput(mode)) return;
        status.report({ kind: "wait", key: "pages", text: problem });
        run.dueAt = clock.monotonic() + interval;
        await this.memory.free();
      }
    } finally {
      for (const key of ["pages", "request"]) status.report({ kind: "wait", key, text: undefined });
    }
  }

  /** Returns why it has not reached the last page. */
  async #poll(): Promise<string | undefined> {
    const { run, context: { clock } } = this;
    const { scan } = run.state;
    if (scan !== undefined) {
      run.state = { ...run.state, scan: { ...scan, startedAt: scan.startedAt ?? clock.wall() } };
    }
    const problem = (scan ? undefined : await this.#checkFirstPage()) ?? await this.#readPages();
    if (problem !== undefined) return problem;
    if (this.#missingPath !== undefined && !this.#hasPath) return this.#missingPath;
    if (run.state.scan) run.state = { ...START, scan: endScan(run.state.scan, this.#rule) };
    run.mark();
    return undefined;
  }

  async #readPages(): Promise<string | undefined> {
    const { run, options: { maxPages, more, page: numbered, offset } } = this;
    const [pagesOf, isCounted] = [`the pages of ${this.#host}`, (numbered ?? offset) !== undefined];
    const visited = new Set<string>();
    let { place, read, seen } = run.state;
    let [emptyCount, previous, isRepeat] = [0, "", false];
    let atPrevious = run.state;
    let open: OpenPage | undefined;
    for (let count = 1;; count++) {
      const request = this.#requestFor(place);
      visited.add(keyOf(request));
      const page = await this.#takePage({ place, read, seen }, request, {
        isStored: count === 1,
        isRepeat,
        previous,
        open,
      });
      if (page === "start_again") return await this.#readPages();
      if (page === "same" || page === "first_again") {
        run.state = atPrevious;
        const remedy = isCounted ? "check parameter, or set total or more" : "check next or cursor";
        const sign = page === "same" ? "two in a row have the same items" : "they start again";
        return `${pagesOf} do not end: ${sign}; ${remedy}`;
      }
      const { rowCount, digests, nextPage, isEnd, hasNew } = page;
      if (isEnd) return undefined;
      atPrevious = run.state;
      open = this.#canGrow(page) ? { rowCount, state: run.state } : undefined;
      if (nextPage.kind === "end" && this.#rule.stopsEarly && run.state.scan?.known.forgotten) {
        this.#warn(
          "repeats",
          `${pagesOf} have no known item, so items can have been delivered again`,
        );
      }
      if (nextPage.kind === "lost") return nextPage.problem;
      const next = nextPage.kind === "next" ? nextPage.place : nextPage.later;
      if (next === undefined) return undefined;
      if (next.kind === "delta" && nextPage.kind === "end") {
        return void this.#keepDelta(next, request);
      }
      const key = keyOf(this.#requestFor(next));
      // A scroll has one cursor for all pages.
      isRepeat = key === keyOf(request);
      if (isRepeat && (nextPage.kind === "end" || (!hasNew && count > 1) || rowCount === 0)) {
        if (nextPage.kind === "end" || !nextPage.isPromised) return undefined;
        return `${pagesOf} do not end: there are more items, but the next page is the same; check next or cursor`;
      }
      if (!isRepeat && visited.has(key)) {
        return `${pagesOf} do not end: page ${count} leads back to an earlier one; check next or cursor`;
      }
      // Items that have left their page can have moved to the next.
      seen = isRepeat ? run.state.seen : {
        ...NOTHING_SEEN,
        digests: await inSlices(this.context, without(seen.digests, digests)),
      };
      [place, read, previous] = [next, isRepeat && !hasNew ? read : page.read, page.digest];
      if (!isCounted || run.state.scan) run.state = { ...run.state, place, read, seen };
      if (nextPage.kind === "end") return undefined;
      emptyCount = rowCount === 0 ? emptyCount + 1 : 0;
      if (emptyCount >= HTTP_STEP_LIMITS.pollEmptyPages) {
        const remedy = more === undefined
          ? "set more to the field that is false on the last page"
          : "check more";
        return `${pagesOf} do not end: ${emptyCount} in a row are empty; ${remedy}`;
      }
      if (count >= maxPages) {
        run.state = { ...run.state, place, read, seen };
        return `${pagesOf} have not ended after ${maxPages}; if there are more, raise maxPages`;
      }
    }
  }

  /** Reads one page, and delivers its new items. */
  async #takePage(
    { place, read, seen }: Pick<PollState, "place" | "read" | "seen">,
    request: PageRequest,
    { isStored, isRepeat, previous, open }: Before,
  ): Promise<TakenPage | "start_again" | "same" | "first_again"> {
    const { run, options } = this;
    const page = await this.#readUnlessExpired({ place, read }, request, isStored);
    if (page === undefined) return "start_again";
    const { rows: { length: rowCount }, digests, digest, nextPage } = page;
    if (rowCount > 0 && digest === previous && !isRepeat) return "same";
    const isCounted = (options.page ?? options.offset) !== undefined;
    const head = headOf(page).join();
    if (place.kind === "first") this.#head = head;
    else if (
      isCounted && !isStored && head !== "" && head === (this.#head ?? run.state.head?.join())
    ) {
      return "first_again";
    }
    if (open !== undefined && rowCount > 0) await this.#complete(open.rowCount, open.state);
    const wasSeen = await inSlices(this.context, findSeen(seen, digests));
    if (isStored && await this.#stepBack(wasSeen)) return "start_again";
    if (isRepeat && this.#reader.tryCount > 1) {
      this.#warn(
        "scroll",
        `the pages of ${this.#host} have one cursor, so a request that failed can have skipped one`,
      );
    }
    // A number past the last page need not be where the next item appears.
    if (rowCount > 0 || !isCounted) run.state = { ...run.state, place, read, seen };
    const delivered = await this.#deliver(page, place, wasSeen);
    return { ...delivered, rowCount, digests, digest, nextPage, read: page.read };
  }

  /** The next poll asks for what has changed. An item that returns to an earlier value is a change too. */
  #keepDelta(place: PageCursor, request: PageRequest): void {
    const { run } = this;
    if (run.state.scan !== undefined) return;
    const isSame = keyOf(this.#requestFor(place)) === keyOf(request);
    run.state = {
      ...run.state,
      place,
      read: undefined,
      seen: isSame ? run.state.seen : NOTHING_SEEN,
    };
  }

  /** Whether a numbered page may have been the last one, and not full. */
  #canGrow({ rowCount, nextPage }: TakenPage): boolean {
    const { page, total, order } = this.options;
    if (page === undefined || total !== undefined || order === "newest_first") return false;
    return nextPage.kind === "next" && !nextPage.isPromised &&
      rowCount < (this.#fullRowCount ?? Infinity);
  }

  /** Delivers the items that a page has got before the next one was started. `state` is behind the page. */
  async #complete(rowCount: number, { place, read, seen }: PollState): Promise<void> {
    const { run } = this;
    const parse = (it: PageResponse): Work<Page> => this.#parse(it, place, read);
    const page = await this.#reader.read(place, this.#requestFor(place), parse);
    this.#fullRowCount = Math.max(this.#fullRowCount ?? 0, page.rows.length);
    if (page.rows.length <= rowCount) return;
    run.state = { ...run.state, place, read, seen };
    await this.#deliver(page, place, await inSlices(this.context, findSeen(seen, page.digests)));
  }

  /** Pushes the new items, and moves the state behind the page. */
  async #deliver(page: Page, place: PageCursor, wasSeen: readonly boolean[]) {
    const { run } = this;
    const { items, digests, traces, lacksPath } = page;
    const { scan } = run.state;
    this.#hasPath ||= page.rows.length > 0 && !lacksPath;
    if (lacksPath && !run.hasDelivered && !this.options.trustResponse) {
      this.#missingPath ??= `no item from ${this.#host} has ${this.options.items}; ` +
        `${describeFields(page.rows[0] ?? "")}; check items, or ${TRUST}`;
    }
    const scanned = scan &&
      await inSlices(this.context, scanPage(scan, shortDigestOf(page.digest), traces, this.#rule));
    const isOld = wasSeen.map((it, i) => it || scanned?.isKnown[i] === true);
    if (scanned?.mayRepeat && isOld.includes(false)) {
      this.#warn("repeats", repeatWarning("the previous poll", "shorten since.overlap, or "));
    }
    if (place.kind === "first" && !scan) run.state = { ...run.state, head: headOf(page) };
    await run.pushNew(items, digests, isOld);
    // A page that is empty for a moment does not make its items new.
    if (items.length > 0) {
      const prefix = await inSlices(this.context, digestOfAll(digests, ""));
      run.state = { ...run.state, seen: { count: digests.length, prefix, digests } };
    }
    if (scanned) run.state = { ...run.state, scan: scanned.scan };
    return { isEnd: scanned?.isEnd === true, hasNew: wasSeen.includes(false) };
  }

  /** Returns why the poll cannot resume at the last page: it would miss new items on the first. */
  async #checkFirstPage(): Promise<string | undefined> {
    const { run, options: { order } } = this;
    const { place, head, isDoubtful } = run.state;
    const hasOrder = order !== undefined || place.kind === "delta";
    if (place.kind === "first" || (hasOrder && !isDoubtful)) return undefined;
    const parse = (it: PageResponse) => this.#parse(it, FIRST, START.read);
    const now = headOf(await this.#reader.read(FIRST, this.#requestFor(FIRST), parse));
    if (isDoubtful && !now.some((it) => head?.includes(it))) {
      run.reset("a secret in its request has changed, and its first page has other items");
      return undefined;
    }
    const isChanged = now[0] !== undefined && head?.includes(now[0]) === false;
    run.state = { ...run.state, head: isChanged ? head : now, isDoubtful: false };
    if (!isChanged || hasOrder) return undefined;
    return `the first page of ${this.#host} starts with an item that was not delivered; ` +
      "set order to newest_first if new items appear there, else to oldest_first";
  }

  /** A cursor can expire during a stop or an outage. The poll then starts again, with what it has found. */
  async #readUnlessExpired(
    { place, read }: Pick<PollState, "place" | "read">,
    request: PageRequest,
    isStored: boolean,
  ): Promise<Page | undefined> {
    const { run, options } = this;
    const { scan, seen } = run.state;
    const parse = (it: PageResponse) => this.#parse(it, place, read);
    // The same statuses answer a number past the last page.
    const isNumber = (options.page ?? options.offset) !== undefined && !isStored;
    const canRestart = place.kind === "delta" || (scan !== undefined && place.kind !== "first");
    if (!canRestart || isNumber) return await this.#reader.read(place, request, parse);
    const page = await this.#reader.readUnlessExpired(place, request, parse, isStored);
    if (page !== undefined) return page;
    if (scan === undefined) {
      run.reset(
        "its delta link has expired, which also hides the items that were deleted meanwhile",
      );
    } else {
      run.state = { ...START, seen: { ...NOTHING_SEEN, digests: seen.digests }, scan };
      run.report("the cursor of a page has expired");
    }
    return undefined;
  }

  /** Checks the page at which a poll resumes. Returns true if the state now has an earlier one. */
  async #stepBack(wasSeen: readonly boolean[]): Promise<boolean> {
    const { options, context, run } = this;
    const { place, seen, scan, read } = run.state;
    if (seen.count > seen.digests.length && wasSeen.slice(0, seen.count).includes(false)) {
      this.#warn("repeats", repeatWarning("a page that has changed", ""));
    }
    if (scan || seen.count === 0 || wasSeen.includes(true) || !isCountedPlace(place, options)) {
      return false;
    }
    // With fewer items before it, new ones can have moved to an earlier page.
    const readPage: ReadPage = (at, before) =>
      this.#reader.read(at, this.#requestFor(at), (it) => this.#parse(it, at, before));
    const found = await findMovedItems(seen, read?.pages ?? options.maxPages, readPage, context);
    if (found !== undefined) run.state = { ...run.state, ...found };
    else {
      this.#warn(
        "moved",
        `the last items of ${this.#host} have changed or are gone; if items were deleted, new ones ` +
          "can be missed: use since, or set resume to false",
      );
    }
    return found !== undefined;
  }

  #requestFor(place: PageCursor): PageRequest {
    const { options, run: { state: { scan } } } = this;
    const since = options.since && formatLevel(scan?.since, options.since);
    const warn = warnOnce(this.context.status, this.context.clock);
    return requestFor(place, options, { since, nowMs: scan?.startedAt ?? 0, warn });
  }

  *#parse(response: PageResponse, place: PageCursor, before: Counts): Work<Page> {
    const maxItems = findItemLimit(this.context.freeMemoryBytes?.(), this.memory.mostBytes);
    const content = yield* readContent(
      response,
      { ...this.options, maxItems },
      place.kind === "first",
    );
    const { rows, items, doubt } = content;
    if (doubt !== undefined && !this.options.trustResponse) {
      throw new PageError(`${doubt.text}; ${TRUST}`, doubt.isError ? "doubtful" : "none");
    }
    const digests = yield* mapYielding(items, ({ text }) => digestOf(text));
    const read = before && { rows: before.rows + rows.length, pages: before.pages + 1 };
    return {
      ...{ ...content, digests, read, digest: yield* digestOfAll(rows, "\n") },
      traces: this.run.state.scan ? yield* this.#tracesOf(items, digests) : [],
      nextPage: findNextPage(place, response, content, read, this.options),
    };
  }

  /** Throws PageError if `since.field` is wrong. */
  *#tracesOf(items: readonly Item[], digests: readonly string[]): Work<Trace[]> {
    const { since } = this.options;
    const field = since?.field;
    const parents = new Map<string | undefined, { digest: string; json: string | undefined }>();
    const at = (text: string) => field && valueAt(JsonObject.parse(text), field);
    let hasField = field === undefined;
    const traces = yield* mapYielding(items, ({ text, parent = "", error }, i) => {
      const outer = parents.get(parent) ?? { digest: digestOf(parent), json: at(parent) };
      parents.set(parent, outer);
      // Equal lines of two orders are two items.
      const digest = parent === ""
        ? (digests[i] as string).slice(0, STORED_CHARS)
        : shortDigestOf(outer.digest + text);
      const json = outer.json ?? at(text);
      hasField ||= json !== undefined || error !== undefined;
      if (!since || json === undefined || json === "null" || json === '""') return { digest };
      const level = levelOf(textOf(json), since);
      if (level !== undefined) return { digest, level };
      const message =
        `${field} of an item from ${this.#host} is ${json.slice(0, 80)}; since.field ` +
        "must be a number or, if since.start is a time, a time in ISO 8601";
      throw new PageError(message, "none");
    });
    if (hasField || items[0] === undefined) return traces;
    const fields = describeFields(items[0].text);
    throw new PageError(`the items from ${this.#host} have no ${field}; ${fields}`, "none");
  }

  #warn(key: keyof typeof WARNINGS, text: string): void {
    this.context.status.report({ kind: "warning", ...WARNINGS[key], key, text });
  }
}

function keyOf({ url, body, headers }: PageRequest): string {
  return digestOf(JSON.stringify([url.href, body, [...headers]]));
}

function headOf({ items }: Content): string[] {
  return items.slice(0, HEAD_ITEMS).map(({ text }) => shortDigestOf(text));
}

function repeatWarning(of: string, remedy: string): string {
  return `items can be delivered again: not all of ${of} are remembered, the limit is ` +
    `${HTTP_STEP_LIMITS.pollKnownItems}; ${remedy}drop repeats with dedupe or the key of a database`;
}
