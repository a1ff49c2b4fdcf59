/** Replays and discards many dead letters, page by page, with progress. */
import { signal } from "@preact/signals";
import type { Input } from "../../../http/api/contract.ts";
import { call } from "../api/client.ts";
import { messageOf } from "../api/errors.ts";
import { formatCount, formatUnreachable, plural } from "../format.ts";
import { report } from "./actions.ts";
import { addCounts, NO_COUNTS } from "./search_counts.ts";

export type BulkKind = "replay" | "discard";

type Selection = Omit<Input<"POST /api/dead-letters/discard-matching">, "where"> & {
  readonly where?: string | undefined;
};

export type Bulk = {
  readonly kind: BulkKind;
  readonly pipelineId: string;
  readonly total: number;
  readonly done: number;
  /** With an expression. */
  readonly searched?: number | undefined;
  readonly error?: string;
};

/** It goes on while other pages are shown. */
export const bulk = signal<Bulk | undefined>(undefined);

/** Counts what was replayed or discarded, so that lists are loaded again. */
export const finishedCount = signal(0);

let isCancelled = false;

export function cancelBulk(): void {
  isCancelled = true;
}

const DONE = { replay: "replayed", discard: "discarded" } as const;

export async function runBulk(
  kind: BulkKind,
  selection: Selection,
  total: number,
  command: string,
): Promise<void> {
  const { where, ...filter } = selection;
  const { pipeline_id: pipelineId } = filter;
  let counts = where === undefined ? undefined : NO_COUNTS;
  let done = 0;
  let after: string | undefined;
  const unreachable = new Set<number>();
  isCancelled = false;
  bulk.value = { kind, pipelineId, total, done };
  try {
    do {
      const page = { ...filter, after };
      const matching = where === undefined
        ? undefined
        : await call(`POST /api/dead-letters/${kind}-matching`, { ...page, where });
      const result = matching ?? await call(`POST /api/dead-letters/${kind}`, page);
      counts &&= addCounts(counts, matching?.search);
      done += "replayed" in result ? result.replayed : result.discarded;
      for (const id of result.unreachable_nodes) unreachable.add(id);
      after = result.next ?? undefined;
      bulk.value = {
        kind,
        pipelineId,
        total: Math.max(total, done),
        done,
        searched: counts?.searched,
      };
      finishedCount.value++;
    } while (after !== undefined && !isCancelled);
    bulk.value = undefined;
    const rest = isCancelled && after !== undefined
      ? "; the others are kept"
      : unreachable.size > 0
      ? `. ${formatUnreachable([...unreachable])}: dead letters there are kept`
      : "";
    const failed = counts?.failed
      ? `. The expression failed for ${formatCount(counts.failed)}, which are kept`
      : "";
    report(
      `${plural(done, "dead letter")} of ${pipelineId} ${DONE[kind]}${rest}${failed}`,
      command,
    );
  } catch (error) {
    bulk.value = { kind, pipelineId, total, done, error: messageOf(error) };
  }
}
