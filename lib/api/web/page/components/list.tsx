import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { formatCount } from "../format.ts";

export type Column<Row> = {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  readonly isNumber?: boolean;
  /** Shown before the value on small screens, where there is no head. */
  readonly label?: string;
  readonly isMuted?: boolean;
  /** Takes a whole line on small screens. */
  readonly isWide?: boolean;
  /** Whether the value needs no attention. */
  readonly isNil?: (row: Row) => boolean;
};

type ListProps<Row> = {
  /** Id of the heading that names the list. */
  readonly labelledBy: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string;
  readonly isCurrent?: (row: Row) => boolean;
  /** Only for screen readers. */
  readonly isHeadHidden?: boolean;
};

const PAGE_SIZE = 100;

/** The roles repeat what the elements mean: browsers drop it when CSS changes their display. */
export function List<Row>(props: ListProps<Row>): JSX.Element {
  const { labelledBy, columns, rows, keyOf, isCurrent, isHeadHidden } = props;
  const [count, setCount] = useState(PAGE_SIZE);
  const rest = rows.length - count;
  return (
    <>
      <table class="list" role="table" aria-labelledby={labelledBy}>
        <thead role="rowgroup" class={isHeadHidden ? "hidden" : undefined}>
          <tr role="row">
            {columns.map(({ title, isNumber }) => (
              <th key={title} role="columnheader" class={isNumber ? "num" : undefined}>{title}</th>
            ))}
          </tr>
        </thead>
        <tbody role="rowgroup">
          {rows.slice(0, count).map((row) => (
            <tr key={keyOf(row)} role="row" aria-current={isCurrent?.(row) ? "true" : undefined}>
              {columns.map((column) => <Cell key={column.title} column={column} row={row} />)}
            </tr>
          ))}
        </tbody>
      </table>
      {rest > 0 && (
        <footer class="more">
          <button type="button" class="btn" onClick={() => setCount(count + PAGE_SIZE)}>
            Show {formatCount(Math.min(rest, PAGE_SIZE))} more of {formatCount(rest)}
          </button>
        </footer>
      )}
    </>
  );
}

type CellProps<Row> = { readonly column: Column<Row>; readonly row: Row };

function Cell<Row>({ column, row }: CellProps<Row>): JSX.Element {
  const { isNumber, isMuted, isWide, isNil, label, cell } = column;
  const classes = [
    isNumber && "num",
    isMuted && "muted",
    isWide && "wide",
    isNil?.(row) && "nil",
  ].filter(Boolean);
  return <td role="cell" class={classes.join(" ") || undefined} data-label={label}>{cell(row)}</td>;
}

type BonesProps = { readonly count: number };

/** Rows whose data is still on its way. */
export function Bones({ count }: BonesProps): JSX.Element {
  return (
    <div class="body" aria-busy="true">
      <span class="hidden">Loading</span>
      {Array.from({ length: count }, (_, i) => <span key={i} class="bone" />)}
    </div>
  );
}
