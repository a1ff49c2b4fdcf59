/** A sample of the records that pass a stage. */
import { useEffect, useState } from "preact/hooks";
import type { Output, SearchCounts, TappedRecord } from "../../../http/api/contract.ts";
import { addCounts, NO_COUNTS } from "../state/search_counts.ts";
import { RequestError } from "./errors.ts";
import { readEvents } from "./events.ts";

const SHOWN_RECORDS = 8;

/** The list changes once a second at most, so that it can be read. */
const UPDATE_MS = 1_000;
const RETRY_MS = 3_000;

export type Tap = {
  /** Newest first. */
  readonly records: readonly TappedRecord[];
  /** Share of the records that is shown: 1 in so many. */
  readonly oneIn: number;
  readonly counts: SearchCounts;
  /** Why there are no more. */
  readonly error: string;
};

const EMPTY: Tap = { records: [], oneIn: 1, counts: NO_COUNTS, error: "" };

export function useTap(
  pipelineId: string,
  stageId: string,
  where: string | undefined,
  isOn: boolean,
): Tap {
  const [tap, setTap] = useState(EMPTY);
  useEffect(() => setTap(EMPTY), [where]);
  useEffect(() => {
    if (!isOn) return;
    let searched = NO_COUNTS;
    let received: TappedRecord[] = [];
    let stream = new AbortController();
    let retryTimer: ReturnType<typeof setTimeout> | undefined;
    const close = () => {
      clearTimeout(retryTimer);
      stream.abort();
    };
    const open = () => {
      close();
      if (document.visibilityState !== "visible") return;
      stream = new AbortController();
      const { signal } = stream;
      const input = { id: pipelineId, stage_id: stageId, where };
      const onEvent = (event: Output<"GET /api/pipelines/{id}/tap">) => {
        searched = addCounts(searched, event.search);
        if ("record" in event) received.push(event);
      };
      readEvents("GET /api/pipelines/{id}/tap", input, signal, { onEvent }).catch((error) => {
        if (signal.aborted) return;
        if (error instanceof RequestError) setTap((tap) => ({ ...tap, error: error.message }));
        retryTimer = setTimeout(open, RETRY_MS);
      });
    };
    const timer = setInterval(() => {
      const added = searched;
      searched = NO_COUNTS;
      if (added.searched + added.unsearched > 0) {
        setTap((tap) => ({ ...tap, counts: addCounts(tap.counts, added), error: "" }));
      }
      if (received.length === 0) return;
      const newest = received.reverse();
      received = [];
      const skipped = newest.reduce((sum, record) => sum + record.skipped, 0);
      setTap(({ records, counts }) => ({
        counts,
        records: [...newest, ...records].slice(0, SHOWN_RECORDS),
        oneIn: Math.round(1 + skipped / newest.length),
        error: "",
      }));
    }, UPDATE_MS);
    document.addEventListener("visibilitychange", open);
    open();
    return () => {
      document.removeEventListener("visibilitychange", open);
      clearInterval(timer);
      close();
    };
  }, [pipelineId, stageId, where, isOn]);
  return tap;
}
