/** The rows of a table become JSON a page at a time, so that a look at one record costs little. */
import { DELIVERY_LIMITS } from "../../../base/mod.ts";
import type { CellRows } from "./cell_rows.ts";
import { measureJson, toJsonLines } from "./json_lines.ts";

export const PAGE_ROWS = 32;
const KEPT_CHARS = 1.25 * DELIVERY_LIMITS.batchBytes;
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

/** A sink reads a record several times. A string for each would cost the collector more. */
export type JsonPage = {
  readonly payloads: string;
  /** After a 0, the end of each payload, after its LF. */
  readonly payloadEnds: readonly number[];
};

type Pages = (JsonPage | undefined)[];

/** Keeps the pages of about one call. Their batches stay until they are committed, which is much longer. */
export class RecentPages {
  readonly #places: { readonly pages: Pages; readonly at: number }[] = [];
  #chars = 0;

  keep<Page extends JsonPage>(page: Page, pages: Pages, at: number): Page {
    for (let oldest; this.#chars > KEPT_CHARS && (oldest = this.#places.shift());) {
      this.#chars -= oldest.pages[oldest.at]?.payloads.length ?? 0;
      oldest.pages[oldest.at] = undefined;
    }
    this.#places.push({ pages, at });
    this.#chars += page.payloads.length;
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

  payloadAt(index: number): string {
    const { payloads, payloadEnds } = this.pageOf(index);
    return payloads.slice(payloadEnds[index % PAGE_ROWS], payloadEnds[index % PAGE_ROWS + 1]! - 1);
  }
}

export function toJsonPage(rows: CellRows): JsonPage {
  const payloadEnds = [0];
  const { written } = toJsonLines(rows, payloadEnds);
  const payloads = DECODER.decode(written);
  if (payloads.length !== written.length) {
    measureJson(rows).forEach((length, i) => payloadEnds[i + 1] = payloadEnds[i]! + length + 1);
  }
  return { payloads, payloadEnds };
}
