import type { ComponentChildren, JSX } from "preact";
import type { Live } from "../../api/live.ts";
import { Bones } from "../../components/list.tsx";
import { query, setQuery } from "../../state/address.ts";

const PAGE_SIZE = 100;

/** The parameters of the page that the address selects for a list. */
export function pageOf(list: string): { limit: number; after: string | undefined } {
  return { limit: PAGE_SIZE, after: query.value.get(`${list}-after`) ?? undefined };
}

type Props<Data> = {
  /** The id of the list's heading. */
  readonly list: string;
  readonly live: Live<Data>;
  /** Replaces the list if it has no rows. */
  readonly empty: string | false;
  readonly children: (data: Data) => ComponentChildren;
};

/** One page of a list. It says if there are others, and offers them. */
export function Paged<Data extends { readonly next: string | null }>(
  { list, live: { data, error }, empty, children }: Props<Data>,
): JSX.Element {
  if (data === undefined) {
    return error === undefined ? <Bones count={3} /> : <p class="body">{error}</p>;
  }
  const isFirst = pageOf(list).after === undefined;
  const turn = (label: string, after: string | undefined): JSX.Element => (
    <button
      type="button"
      class="btn"
      onClick={() => {
        setQuery({ [`${list}-after`]: after });
        document.getElementById(list)?.scrollIntoView({ block: "center" });
      }}
    >
      {label}
    </button>
  );
  return (
    <>
      {empty === false ? children(data) : isFirst && <p class="body muted">{empty}</p>}
      {(!isFirst || data.next !== null) && (
        <footer>
          <span class="muted">
            {data.next === null ? "This is the last page." : `There are more ${list}.`}
          </span>
          {!isFirst && turn("First page", undefined)}
          {data.next !== null && turn("Next page", data.next)}
        </footer>
      )}
    </>
  );
}
