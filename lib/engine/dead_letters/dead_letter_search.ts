import { DELIVERY_LIMITS, type NodeId, SEARCH_LIMITS, type Timing } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { StepRecord } from "../../model/record/mod.ts";
import type { DeadLetterKey, StoredDeadLetter } from "../../cluster/storage/mod.ts";
import type { DeadLetterManager, DeadLetterRange } from "./dead_letter_manager.ts";
import {
  type DeadLetterFilter,
  encodeDeadRecord,
  type Failure,
  keyOf,
} from "./dead_letter_reader.ts";
import { reasonOf } from "./reason.ts";
import { RecordSelection } from "./record_selection.ts";
import { addFailureMetadata, decodeDeadLetterInfo } from "../store/dead_letter_info.ts";
import { RecordSearch, type SearchCounts } from "../search/record_search.ts";

export type SearchAction = "list" | "replay" | "discard";

/** Nodes exchange this type and the next one as JSON. */
export type SearchQuery = {
  readonly action: SearchAction;
  readonly filter: DeadLetterFilter;
  readonly where: string;
  /** For a mark: a list omits the payloads, and a range without an end is empty. */
  readonly isMarked?: true;
};

export type SearchResult = {
  /** Encoded `router.DeadRecord` messages in base64; only for `list`. */
  readonly records: readonly string[];
  readonly matched: number;
  readonly counts: SearchCounts;
  /** What remains. */
  readonly next?: Pick<DeadLetterRange, "after" | "end"> | undefined;
};

export type DeadLetterSearchOptions = Timing & {
  readonly nodeId: NodeId;
  readonly deadLetters: Pick<DeadLetterManager, "read" | "nextPosition" | "replay" | "discard">;
  /** Changes while the node delivers records. */
  readonly countFinished: () => number;
};

const READ_SIZE = { limit: SEARCH_LIMITS.readRecords, maxBytes: SEARCH_LIMITS.readBytes };

/** A match, and the state of the search just before it. */
type Match = {
  readonly key: DeadLetterKey;
  readonly after: DeadLetterKey | null;
  readonly counts: SearchCounts;
};

/** Searches the dead letters of this node in parts, and leaves most of the time to delivery. */
export class DeadLetterSearch {
  constructor(private readonly options: DeadLetterSearchOptions) {}

  /** Leaves out dead letters that are newer than the first part. Fails as `DeadLetterManager.replay`. */
  async run(query: SearchQuery, range: DeadLetterRange): Promise<SearchResult> {
    const { deadLetters } = this.options;
    const { action, filter } = query;
    const end = range.end ?? (query.isMarked ? 0 : deadLetters.nextPosition());
    const { matches, ...result } = await this.#scan(query, { ...range, end });
    const [first] = matches;
    if (action === "list" || first === undefined) return result;
    const selection = new PositionSelection(matches.map(({ key }) => key.position));
    const part = { after: first.after, end, limit: matches.length };
    const { count, next } = await deadLetters[action](filter, selection, part);
    if (next === undefined || count === matches.length) return { ...result, matched: count };
    // The pipeline is full.
    const done = matches.findIndex(({ key }) => key.position === next.after?.position);
    const { after, counts } = matches[done + 1] ?? first;
    return { records: [], matched: count, counts, next: { after, end } };
  }

  async #scan(
    query: SearchQuery,
    { after: start, end, limit }: DeadLetterRange & { readonly end: number },
  ): Promise<SearchResult & { readonly matches: readonly Match[] }> {
    const { deadLetters, clock, nodeId } = this.options;
    const { action, filter, where, isMarked } = query;
    const search = new RecordSearch(where, clock);
    const pause = this.#pacer();
    const deadline = clock.monotonic() + SEARCH_LIMITS.callMs;
    const matches: Match[] = [];
    const records: string[] = [];
    let [after, bytes] = [start, 0];
    const resultOf = (counts: SearchCounts, next?: SearchResult["next"]) => {
      return { matches, records, matched: matches.length, counts, next };
    };
    for await (const letter of deadLetters.read(filter, start ?? undefined, READ_SIZE)) {
      const { counts } = search;
      const isLate = after !== start && clock.monotonic() >= deadline;
      if (isLate || matches.length >= limit) return resultOf(counts, { after, end });
      const key = keyOf(letter);
      if (letter.position < end && isMatch(search, query, letter)) {
        if (action === "list") {
          const listed = isMarked ? { ...letter, payload: undefined } : letter;
          const encoded = encodeDeadRecord(listed, nodeId);
          bytes += encoded.length;
          const isFull = records.length > 0 && bytes > DELIVERY_LIMITS.deadLetterPageBytes;
          if (isFull) return resultOf(counts, { after, end });
          records.push(encoded.toString("base64"));
        }
        matches.push({ key, after, counts });
      }
      after = key;
      await pause();
    }
    return resultOf(search.counts);
  }

  /** Returns a function that pauses after each slice: briefly on an idle node, else much longer. */
  #pacer(): () => Promise<void> | undefined {
    const { clock, timers, countFinished } = this.options;
    const { sliceMs, callMs, busyShare } = SEARCH_LIMITS;
    const finished = countFinished();
    let sliceEnd = clock.monotonic() + sliceMs;
    const pause = async () => {
      // A read can make a slice longer.
      const tookMs = Math.min(sliceMs + clock.monotonic() - sliceEnd, callMs * busyShare);
      await sleep(timers, countFinished() === finished ? 0 : tookMs / busyShare - tookMs);
      sliceEnd = clock.monotonic() + sliceMs;
    };
    return () => clock.monotonic() < sliceEnd ? undefined : pause();
  }
}

function isMatch(
  search: RecordSearch,
  { filter: { reason }, where }: SearchQuery,
  { pipelineId, stageId, info, payload }: StoredDeadLetter,
): boolean {
  const { error, attempts } = decodeDeadLetterInfo(info);
  const hasReason = reason === undefined || reason === reasonOf(error);
  // `true` also selects a damaged record, on which no expression can be evaluated.
  if (hasReason && where !== "true") {
    return search.matches(searchedRecord(payload, { pipelineId, stageId, error, attempts }));
  }
  search.exclude();
  return hasReason;
}

/** An expression sees a dead letter as a dead-letter sink gets it. Undefined for a damaged one. */
export function searchedRecord(
  record: Uint8Array | undefined,
  { pipelineId, stageId, error, attempts }: Failure,
): StepRecord | undefined {
  if (record === undefined || record.length === 0) return undefined;
  return new StepRecord(addFailureMetadata(record, pipelineId, stageId, error, attempts));
}

/** Ids do not tell all dead letters apart; the positions of one node do. */
class PositionSelection extends RecordSelection {
  readonly #positions: ReadonlySet<number>;

  constructor(positions: readonly number[]) {
    super(undefined);
    this.#positions = new Set(positions);
  }

  override match(letter: StoredDeadLetter): Uint8Array | undefined {
    return this.#positions.has(letter.position) ? super.match(letter) : undefined;
  }
}
