/**
 * A mark names the dead letters that a count has found, so that a replay or discard changes no others. It has
 * their number, a checksum of their times, and for each node the position of the first one that is too new.
 *
 * A mark travels as `after`. A node that does not know marks refuses it as a cursor, and cannot ignore it.
 */
import type { SearchDeadRecordsResponse__Output } from "../../../../proto/gen/conveyor_etl/router/SearchDeadRecordsResponse.ts";
import { ConveyorError, SEARCH_LIMITS } from "../../../base/mod.ts";
import { type ClusterSearch, decodeCursor, encodeCursor } from "../../../engine/mod.ts";

type Query = Parameters<ClusterSearch["searchDeadLetters"]>[0];
type Part = SearchDeadRecordsResponse__Output;
type Tally = { readonly count: number; readonly checksum: number };
/** Sorted by node. */
type Ends = readonly (readonly [nodeId: number, end: number])[];

export type SearchPart = (query: Query, cursor: string, limit: number) => Promise<Part>;

/** `MARK[/CURSOR[/TALLY]]`. The tally is that of an unfinished count. */
const PATTERN = /^(\d+-[\da-f]+)@((?:\d+:\d+(?:,\d+:\d+)*)?)(?:\/([\w-]+)(?:\/(\d+-[\da-f]+))?)?$/;
const NO_TALLY: Tally = { count: 0, checksum: 0 };
const NO_PART: Part = {
  records: [],
  next: "",
  matched: "0",
  counts: null,
  unreachable_nodes: [],
  mark: "",
};
/** The dead letters of a job have this node id. */
const NO_NODE = 0;

export function isMarked(after: string): boolean {
  return PATTERN.test(after);
}

/** Counts, replays or discards the dead letters of one query in parts. */
export class MarkedDeadLetters {
  readonly #query: Query;

  constructor(private readonly search: SearchPart, query: Query) {
    this.#query = { ...query, where: query.where || "true", isMarked: true };
  }

  /** The last part has the mark. */
  async count(after: string): Promise<Part> {
    const { ends, cursor, tally, unreachable } = after === ""
      ? { ...await this.#findEnds(), cursor: "", tally: NO_TALLY }
      : { ...parse(after), unreachable: [] };
    const [part, sum] = await this.#countPart(ends, cursor, tally);
    const mark = formatMark(sum, ends);
    return {
      ...part,
      ...part.next === "" ? { mark } : { next: `${mark}/${part.next}` },
      unreachable_nodes: [...unreachable, ...part.unreachable_nodes],
    };
  }

  /** The first parts only count again. Throws `aborted` unless that finds the dead letters of the mark. */
  async change(after: string, limit: number): Promise<Part> {
    const { tally, ends, cursor, recount } = parse(after);
    const mark = formatMark(tally, ends);
    const isChecked = cursor !== "" && recount === undefined;
    if (!isChecked) {
      const [{ next, unreachable_nodes }, sum] = await this.#countPart(ends, cursor, recount);
      if (next !== "") return { ...NO_PART, next: `${mark}/${next}/${formatTally(sum)}` };
      checkUnchanged(tally, sum, unreachable_nodes);
    }
    const part = await this.#searchPart(this.#query, ends, isChecked ? cursor : "", limit);
    return { ...part, next: part.next && `${mark}/${part.next}` };
  }

  /** A search with the limit 0 changes nothing, and its cursor has the end. Nodes of all versions answer it. */
  async #findEnds(): Promise<{ readonly ends: Ends; readonly unreachable: readonly string[] }> {
    // A list would fall back to the copies of an absent node.
    const probe: Query = { action: "discard", filter: this.#query.filter, where: "false" };
    const ends: [number, number][] = [];
    const unreachable: string[] = [];
    for (let cursor = "";;) {
      const { next, unreachable_nodes } = await this.search(probe, cursor, 0);
      unreachable.push(...unreachable_nodes);
      if (next === "") return { ends, unreachable };
      const [nodeId, , end = null] = decodeCursor(next);
      if (end !== null) ends.push([nodeId, end]);
      if (nodeId === NO_NODE) return { ends, unreachable };
      cursor = end === null ? next : encodeCursor([nodeId + 1, null]);
    }
  }

  async #countPart(ends: Ends, cursor: string, before = NO_TALLY): Promise<readonly [Part, Tally]> {
    const query: Query = { ...this.#query, action: "list" };
    const part = await this.#searchPart(query, ends, cursor, SEARCH_LIMITS.changedRecords);
    // A node can use a position again after a restart, so the count alone could fit other dead letters.
    const checksum = part.records.reduce(
      (sum, { failed_at: at }) => (sum + Number(at?.seconds ?? 0) + (at?.nanos ?? 0)) >>> 0,
      before.checksum,
    );
    return [{ ...part, records: [] }, { count: before.count + part.records.length, checksum }];
  }

  /** Searches one node up to its end, and skips the nodes that have none. */
  async #searchPart(query: Query, ends: Ends, cursor: string, limit: number): Promise<Part> {
    const [first, after] = cursor === "" ? [NO_NODE, null] : decodeCursor(cursor);
    const [nodeId, end = null] = ends.find(([id]) => id >= first) ?? [];
    if (nodeId === undefined) return NO_PART;
    const start = encodeCursor([nodeId, nodeId === first ? after : null, end]);
    const part = await this.search(query, start, limit);
    const hasMore = part.next !== "" && ends.some(([id]) => id >= decodeCursor(part.next)[0]);
    return hasMore ? part : { ...part, next: "" };
  }
}

function checkUnchanged(shown: Tally, found: Tally, unreachable: readonly string[]): void {
  if (shown.count === found.count && shown.checksum === found.checksum) return;
  const subject = shown.count === 1 ? "1 dead letter was" : `${shown.count} dead letters were`;
  const now = shown.count === found.count
    ? "but others match now"
    : `${found.count} ${found.count === 1 ? "matches" : "match"} now`;
  const cause = unreachable.length > 0 ? `; node ${unreachable.join(", ")} does not respond` : "";
  throw new ConveyorError("aborted", `${subject} shown, ${now}${cause}; select them again`);
}

function parse(after: string): { tally: Tally; ends: Ends; cursor: string; recount?: Tally } {
  const [, tally, ends = "", cursor = "", recount] = PATTERN.exec(after) ?? [];
  if (tally === undefined) {
    throw new ConveyorError("invalid_argument", "after: must be the `next` of an earlier response");
  }
  return {
    tally: parseTally(tally),
    ends: ends.matchAll(/(\d+):(\d+)/g).map(([, id, end]) => [Number(id), Number(end)] as const)
      .toArray(),
    cursor,
    ...recount !== undefined && { recount: parseTally(recount) },
  };
}

function parseTally(text: string): Tally {
  const [count, checksum = ""] = text.split("-");
  return { count: Number(count), checksum: Number.parseInt(checksum, 16) };
}

function formatTally({ count, checksum }: Tally): string {
  return `${count}-${checksum.toString(16)}`;
}

function formatMark(tally: Tally, ends: Ends): string {
  return `${formatTally(tally)}@${ends.map((end) => end.join(":")).join(",")}`;
}
