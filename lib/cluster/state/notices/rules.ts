/** How commands change notices. */
import { NOTICE_LIMITS } from "../../../base/mod.ts";
import { type ApplyContext, type Outcome, refuse } from "../command.ts";
import type { ReadonlyPipelineTable } from "../pipelines/pipeline_table.ts";
import type { AddNotice, DismissNotices } from "./commands.ts";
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
  const { lastNumber, count, listed, keys } = getNotices(tables, pipelineId);
  if (keys.includes(key)) return { ok: true, result: { changed: false } };
  tables.notices.set(pipelineId, {
    pipelineId,
    lastNumber: lastNumber + 1,
    count: count + 1,
    listed: [...listed, { stageId, message, at: time }].slice(-NOTICE_LIMITS.listed),
    keys: [...keys, key].slice(-NOTICE_LIMITS.keys),
  });
  return { ok: true, result: { changed: true } };
}

export function dismissNotices(
  tables: NoticeTables,
  { pipelineId, upTo }: DismissNotices,
): Outcome<DismissNotices> {
  const before = getNotices(tables, pipelineId);
  const count = Math.max(0, before.lastNumber - upTo);
  if (count >= before.count) return { ok: true, result: { changed: false } };
  const listed = count === 0 ? [] : before.listed.slice(-count);
  tables.notices.set(pipelineId, { ...before, count, listed });
  return { ok: true, result: { changed: true } };
}
