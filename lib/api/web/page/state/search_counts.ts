import type { SearchCounts } from "../../../http/api/contract.ts";

export const NO_COUNTS: SearchCounts = { searched: 0, failed: 0, first_error: "", unsearched: 0 };

export function addCounts(a: SearchCounts, b: SearchCounts = NO_COUNTS): SearchCounts {
  return {
    searched: a.searched + b.searched,
    failed: a.failed + b.failed,
    first_error: a.first_error || b.first_error,
    unsearched: a.unsearched + b.unsearched,
  };
}
