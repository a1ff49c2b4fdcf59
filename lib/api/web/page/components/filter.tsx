import type { JSX } from "preact";
import { query, setQuery } from "../state/address.ts";

/** A search field whose text is in the address. `/` moves the focus to it. */
export function Filter({ by }: { readonly by: string }): JSX.Element {
  return (
    <label class="field push">
      <span class="hidden">Filter by {by}</span>
      <input
        type="search"
        placeholder={`Filter by ${by}`}
        size={28}
        aria-keyshortcuts="/"
        value={query.value.get("filter") ?? ""}
        onInput={({ currentTarget }) =>
          setQuery({ filter: currentTarget.value || undefined }, { replace: true })}
      />
    </label>
  );
}
