/** The rows of a table become JSON a page at a time, so that a look at one record costs little. */
import { DELIVERY_LIMITS } from "../../../base/mod.ts";
import { Utf8Text } from "../bytes/utf8_text.ts";
import type { CellRows } from "./cell_rows.ts";
import { toJsonLines } from "./json_lines.ts";

export const PAGE_ROWS = 32;
const KEPT_BYTES = 1.25 * DELIVERY_LIMITS.batchBytes;

/** A sink reads a record several times. A buffer for each would cost the collector more. */
export type JsonPage = {
  readonly payloads: Utf8Text;
  /** After a 0, the end of each payload, after its LF. */
  readonly payloadEnds: readonly number[];
};

type Pages = (JsonPage | undefined)[];

/** Keeps the pages of about one call. Their batches stay until they are committed, which is much longer. */
export class RecentPages {
  readonly #places: { readonly pages: Pages; readonly at: number }[] = [];
  #bytes = 0;

  keep<Page extends JsonPage>(page: Page, pages: Pages, at: number): Page {
    for (let oldest; this.#bytes > KEPT_BYTES && (oldest = this.#places.shift());) {
      this.#bytes -= oldest.pages[oldest.at]?.payloads.size ?? 0;
      oldest.pages[oldest.at] = undefined;
    }
    this.#places.push({ pages, at });
    this.#bytes += page.payloads.size;
    return pages[at] = page;
  }
}

/** The pages of one batch. */
export class JsonPages<Page extends JsonPage> {
  readonly #pages: (Page | undefined)[];

  /** `toPage` gets the rows from `first` up to and excluding `end`. */
  constructor(
    private readonly rowCount: number,
    private readonly recent: RecentPages,
    private readonly toPage: (first: number, end: number) => Page,
  ) {
    this.#pages = new Array(Math.ceil(rowCount / PAGE_ROWS));
  }

  pageOf(index: number): Page {
    const first = index - index % PAGE_ROWS;
    const end = Math.min(this.rowCount, first + PAGE_ROWS);
    const at = first / PAGE_ROWS;
    return this.#pages[at] ?? this.recent.keep(this.toPage(first, end), this.#pages, at);
  }

  payloadAt(index: number): Utf8Text {
    const { payloads, payloadEnds } = this.pageOf(index);
    return payloads.part(payloadEnds[index % PAGE_ROWS]!, payloadEnds[index % PAGE_ROWS + 1]! - 1);
  }
}

export function toJsonPage(rows: CellRows): JsonPage {
  const payloadEnds = [0];
  const { bytes, size } = toJsonLines(rows, payloadEnds);
  return { payloads: Utf8Text.ofBytes(bytes.slice(0, size)), payloadEnds };
}
