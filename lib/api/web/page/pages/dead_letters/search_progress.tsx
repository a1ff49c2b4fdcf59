import type { JSX } from "preact";
import { SearchGaps } from "../../components/where.tsx";
import { formatCount, formatUnreachable, plural } from "../../format.ts";
import type { Search } from "./use_search.ts";

type Props = { readonly search: Search; readonly total: number };

export function SearchProgress({ search, total: stored }: Props): JSX.Element {
  const { state, counts, error, unreachable, cancel, resume } = search;
  const { searched } = counts;
  const total = state === "finished" ? searched : Math.max(stored, searched);
  return (
    <div class="body">
      {(error === undefined || searched > 0) && (
        <div class="row">
          {state !== "finished" && <progress max={total} value={searched} aria-label="Search" />}
          <span role="status" aria-busy={state === "running"} class="muted">
            {state === "stopped" && "Stopped: "}
            {formatCount(searched)} of {plural(total, "dead letter")} searched
          </span>
          {state !== "finished" && (
            <button type="button" class="btn" onClick={state === "running" ? cancel : resume}>
              {state === "running" ? "Cancel search" : "Continue search"}
            </button>
          )}
        </div>
      )}
      {error !== undefined && <p role="alert" class="why" data-state="blocked">{error}</p>}
      <SearchGaps counts={counts} />
      {unreachable.length > 0 && (
        <p class="why" data-state="held">
          {formatUnreachable(unreachable)}: matches may be missing.
        </p>
      )}
    </div>
  );
}
