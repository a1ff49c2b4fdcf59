/** The stored form of notices, and of the commands that change them. */
import * as c from "../encoding/codec.ts";
import type { NoticeCommand } from "./commands.ts";
import type { MoveRepeats, Notice, PipelineNotices } from "./notices.ts";

export const NOTICE_COMMANDS: c.CommandCodecs<NoticeCommand> = c.byType<NoticeCommand>({
  add_notice: { pipelineId: c.string, stageId: c.string, key: c.string, message: c.string },
  dismiss_notices: { pipelineId: c.string, upTo: c.integer, repeats: c.tail(c.integer) },
  count_repeats: { pipelineId: c.string, createdRevision: c.integer, count: c.integer },
});

export const STORED_NOTICES: c.Codec<PipelineNotices> = c.inline({
  pipelineId: c.string,
  lastNumber: c.integer,
  count: c.integer,
  listed: c.list(c.record<Notice>({ stageId: c.string, message: c.string, at: c.number })),
  keys: c.strings,
  repeats: c.tail(c.record<MoveRepeats>({ total: c.integer, dismissed: c.integer, at: c.number })),
});
