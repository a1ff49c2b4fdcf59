import type { SearchCounts__Output } from "../../../../proto/gen/conveyor_etl/router/SearchCounts.ts";
import type { Invocation } from "../command.ts";
import { UsageError } from "../errors.ts";
import { escapeControlCharacters, formatCount } from "../output/format.ts";

/** Undefined without the flag. An empty value, as of an unset variable, must not select everything. */
export function whereOf({ flagValues }: Pick<Invocation, "flagValues">): string | undefined {
  const [where, other] = flagValues.get("where") ?? [];
  if (other !== undefined) throw new UsageError("--where: is given twice; join them with &&");
  if (where?.trim() === "") throw new UsageError("--where: is empty");
  return where;
}

/** Sums up the parts of a search. */
export class SearchReport {
  searched = 0;
  failed = 0;
  unsearched = 0;
  firstError = "";

  /** `gap`: why records were not searched, to follow their count. */
  constructor(private readonly gap = "passed too fast to be searched") {}

  add(counts: SearchCounts__Output | null): void {
    if (counts === null) return;
    this.searched += Number(counts.searched);
    this.failed += Number(counts.failed);
    this.unsearched += Number(counts.unsearched);
    this.firstError ||= counts.first_error;
  }

  get hasFailedForAll(): boolean {
    return this.failed > 0 && this.failed === this.searched;
  }

  /** Lines about records that may match but are left out; "" if there are none. */
  get warnings(): string {
    const { searched, failed, unsearched, firstError } = this;
    const failures = `--where failed for ${failed} of ${formatCount(searched, "record")}, ` +
      `which are left out; the first error: ${escapeControlCharacters(firstError)}\n`;
    const gaps = `${formatCount(unsearched, "record")} ${this.gap}\n`;
    return (failed > 0 ? failures : "") + (unsearched > 0 ? gaps : "");
  }
}
