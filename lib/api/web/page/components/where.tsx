import type { JSX } from "preact";
import type { SearchCounts } from "../../../http/api/contract.ts";
import { formatCount, plural } from "../format.ts";
import { toExpression } from "../search_words.ts";
import { query, setQuery } from "../state/address.ts";

/** The expression that selects records; undefined for all. */
export function whereInAddress(): string | undefined {
  return query.value.get("where") ?? undefined;
}

/** A field for words or an expression, which goes into the address when it is submitted. */
export function WhereForm({ onSearch }: { readonly onSearch?: () => void }): JSX.Element {
  const where = whereInAddress();
  const search = (text: string) => {
    const expression = toExpression(text.trim());
    setQuery({ where: expression, id: undefined, record: undefined });
    if (expression === where) onSearch?.();
  };
  return (
    <form
      class="where"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        search(String(new FormData(event.currentTarget).get("where")));
      }}
    >
      <label class="field">
        Where
        <input
          key={where}
          name="where"
          type="search"
          placeholder="record.json.id == 17"
          aria-keyshortcuts="/"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          defaultValue={where ?? ""}
        />
      </label>
      <button type="submit" class="btn">Search</button>
      {where !== undefined && (
        <button type="button" class="btn" onClick={() => search("")}>Clear</button>
      )}
    </form>
  );
}

/** Records that may match but are left out. */
export function SearchGaps({ counts }: { readonly counts: SearchCounts }): JSX.Element | null {
  const { searched, failed, first_error: error, unsearched } = counts;
  if (failed + unsearched === 0) return null;
  return (
    <p class="gaps why" data-state="paused">
      {failed > 0 &&
        `The expression failed for ${formatCount(failed)} of ${plural(searched, "record")}, ` +
          `which are left out. The first error: ${error}. `}
      {unsearched > 0 && `${plural(unsearched, "record")} passed too fast to be searched.`}
    </p>
  );
}
