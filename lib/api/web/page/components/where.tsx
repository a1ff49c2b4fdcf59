import type { JSX } from "preact";
import type { SearchCounts } from "../../../http/api/contract.ts";
import { formatCount, plural } from "../format.ts";
import { isExpression, toExpression } from "../search_words.ts";
import { query, setQuery } from "../state/address.ts";

/** The expression that selects records; undefined for all. */
export function whereInAddress(): string | undefined {
  const text = query.value.get("where");
  return text ? toExpression(text) : undefined;
}

/** A field for text or an expression, which goes into the address when it is submitted. */
export function WhereForm({ onSearch }: { readonly onSearch?: () => void }): JSX.Element {
  const where = query.value.get("where") ?? undefined;
  const search = (text: string) => {
    setQuery({ where: text.trim(), id: undefined, record: undefined });
    if (text.trim() === where) onSearch?.();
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
          placeholder="Text, or an expression such as record.json.id == 17"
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
      {where !== undefined && (
        <small class="muted">
          {isExpression(where)
            ? "Read as an expression. To search for text, put it in double quotes."
            : "Read as text in the payload, in any letter case."}
        </small>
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
