import { useEffect, useState } from "preact/hooks";
import type { DeadLetter, Input } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";

const PAGE_SIZE = 20;
const REQUEST_SIZE = 100;

export type Letters = {
  /** Undefined while the first page is loaded. */
  readonly letters: readonly DeadLetter[] | undefined;
  readonly hasMore: boolean;
  readonly error: string;
  readonly loadMore: () => void;
};

type Pages = Pick<Letters, "hasMore"> & {
  /** The filter that these pages were loaded with, as JSON. */
  readonly key: string;
  readonly letters: readonly DeadLetter[];
};

type Filter = Input<"GET /api/dead-letters">;

/** Loads the selected dead letters in pages; as many again when `version` changes. */
export function useLetters(filter: Filter, version: string): Letters {
  const key = JSON.stringify(filter);
  const [loaded, setLoaded] = useState<Pages>();
  const [wanted, setWanted] = useState({ key, count: PAGE_SIZE });
  const [error, setError] = useState("");
  const count = wanted.key === key ? wanted.count : PAGE_SIZE;
  useEffect(() => {
    let isCurrent = true;
    setError("");
    load(filter, count).then(
      (pages) => isCurrent && setLoaded({ ...pages, key }),
      (cause) => isCurrent && setError(messageOf(cause)),
    );
    return () => void (isCurrent = false);
  }, [key, version, count]);
  const { letters, hasMore = false } = loaded?.key === key ? loaded : {};
  const loadMore = () => setWanted({ key, count: (letters?.length ?? 0) + PAGE_SIZE });
  return { letters, hasMore, error, loadMore };
}

/** A page can be empty although more follow. */
async function load(filter: Filter, count: number): Promise<Omit<Pages, "key">> {
  const letters: DeadLetter[] = [];
  let after: string | undefined;
  do {
    const limit = Math.min(count - letters.length, REQUEST_SIZE);
    const page = await call("GET /api/dead-letters", { ...filter, after, limit });
    letters.push(...page.dead_letters);
    after = page.next ?? undefined;
  } while (after !== undefined && letters.length < count);
  return { letters, hasMore: after !== undefined };
}
