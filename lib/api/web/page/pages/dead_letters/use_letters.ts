import { useEffect, useState } from "preact/hooks";
import type { DeadLetter, Input } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";

const PAGE_SIZE = 20;

export type Letters = {
  /** Undefined while the first page is loaded. */
  readonly letters: readonly DeadLetter[] | undefined;
  readonly hasMore: boolean;
  readonly error: string;
  readonly loadMore: () => void;
};

type Pages = { readonly letters: readonly DeadLetter[]; readonly next: string | null };

/** Loads the selected dead letters in pages; again when `version` changes. */
export function useLetters(
  { pipeline_id, stage_id, reason }: Input<"GET /api/dead-letters">,
  version: string,
): Letters {
  const [pages, setPages] = useState<Pages>();
  const [error, setError] = useState("");
  const load = async (shown: readonly DeadLetter[], after: string | undefined) => {
    const input = { pipeline_id, stage_id, reason, after, limit: PAGE_SIZE };
    const { dead_letters: found, next } = await call("GET /api/dead-letters", input);
    return { letters: [...shown, ...found], next };
  };
  const key = JSON.stringify([pipeline_id, stage_id, reason]);
  useEffect(() => setPages(undefined), [key]);
  useEffect(() => {
    let isCurrent = true;
    setError("");
    load([], undefined).then(
      (loaded) => isCurrent && setPages(loaded),
      (cause) => isCurrent && setError(messageOf(cause)),
    );
    return () => void (isCurrent = false);
  }, [key, version]);
  const loadMore = () => {
    if (pages === undefined || pages.next === null) return;
    load(pages.letters, pages.next).then(setPages, (cause) => setError(messageOf(cause)));
  };
  return {
    letters: pages?.letters,
    hasMore: pages !== undefined && pages.next !== null,
    error,
    loadMore,
  };
}
