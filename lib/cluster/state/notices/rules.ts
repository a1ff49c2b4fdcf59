/** How commands change notices. */
import { NOTICE_LIMITS } from "../../../base/mod.ts";
import { type ApplyContext, type Outcome, refuse } from "../command.ts";
import type { ReadonlyPipelineTable } from "../pipelines/pipeline_table.ts";
import type { AddNotice, CountRepeats, DismissNotices } from "./commands.ts";
import { getNotices, type NoticeTable } from "./notices.ts";

type NoticeTables = { readonly notices: NoticeTable; readonly pipelines: ReadonlyPipelineTable };

export function addNotice(
  tables: NoticeTables,
  { pipelineId, stageId, key, message }: AddNotice,
  { time }: ApplyContext,
): Outcome<AddNotice> {
  if (tables.pipelines.get(pipelineId) === undefined) {
    return refuse("not_found", `pipeline ${JSON.stringify(pipelineId)} not found`);
  }
  const before = getNotices(tables, pipelineId);
  const { lastNumber, count, listed, keys } = before;
  if (keys.includes(key)) return { ok: true, result: { changed: false } };
  tables.notices.set(pipelineId, {
    ...before,
    lastNumber: lastNumber + 1,
    count: count + 1,
    listed: [...listed, { stageId, message, at: time }].slice(-NOTICE_LIMITS.listed),
    keys: [...keys, key].slice(-NOTICE_LIMITS.keys),
  });
  return { ok: true, result: { changed: true } };
}

export function countRepeats(
  tables: NoticeTables,
  { pipelineId, createdRevision, count }: CountRepeats,
  { time }: ApplyContext,
): Outcome<CountRepeats> {
  const pipeline = tables.pipelines.get(pipelineId);
  if (pipeline === undefined || (pipeline.createdRevision ?? 0) > createdRevision) {
    return { ok: true, result: { changed: false } };
  }
  const before = getNotices(tables, pipelineId);
  const { total = 0, dismissed = 0 } = before.repeats ?? {};
  const repeats = { total: total + count, dismissed, at: time };
  tables.notices.set(pipelineId, { ...before, repeats });
  return { ok: true, result: { changed: true } };
}

export function dismissNotices(
  tables: NoticeTables,
  { pipelineId, upTo, repeats = 0 }: DismissNotices,
): Outcome<DismissNotices> {
  const changed = dismissRepeats(tables, pipelineId, repeats);
  const before = getNotices(tables, pipelineId);
  const count = Math.max(0, before.lastNumber - upTo);
  if (count >= before.count) return { ok: true, result: { changed } };
  const listed = count === 0 ? [] : before.listed.slice(-count);
  tables.notices.set(pipelineId, { ...before, count, listed });
  return { ok: true, result: { changed: true } };
}

function dismissRepeats(tables: NoticeTables, pipelineId: string, seen: number): boolean {
  const before = getNotices(tables, pipelineId);
  const dismissed = Math.min(seen, before.repeats?.total ?? 0);
  if (before.repeats === undefined || dismissed <= before.repeats.dismissed) return false;
  tables.notices.set(pipelineId, { ...before, repeats: { ...before.repeats, dismissed } });
  return true;
}
