import * as c from "../encoding/codec.ts";
import { entries, NODE } from "../sources/codec.ts";
import { type RetentionCommand, type RetiredPartition, RETIREMENT_CHANGES } from "./commands.ts";
import type { Forgotten } from "./retention.ts";

export const FORGOTTEN: c.Codec<Forgotten> = c.inline({ offset: c.uint64, goneAt: c.number });

export const RETENTION_COMMANDS: c.CommandCodecs<RetentionCommand> = c.byType<RetentionCommand>({
  age_state: { elapsedMs: c.number, groupOffsetsMs: c.number, expiredTokensMs: c.number },
  delete_group_offsets: { groupId: c.string, sourceId: c.nullable(c.string) },
  retire_partitions: {
    nodeId: NODE,
    change: c.oneOf(RETIREMENT_CHANGES),
    partitions: entries<RetiredPartition>({ epoch: c.integer, offset: c.uint64 }),
  },
});
