/** The command that replaces the state of a running cluster with that of a backup. */
import type { CheckpointTable } from "../checkpoints/checkpoint_table.ts";
import { takeStagedData } from "../checkpoints/rules.ts";
import { type Outcome, refuse } from "../command.ts";
import { byType, type CommandCodecs, integer, string } from "../encoding/codec.ts";
import { checkUnowned } from "../sources/rules.ts";
import { findPartitions, type SourceOffsetTable } from "../sources/source_offset_table.ts";
import type { RestoreState } from "./commands.ts";

export const RESTORE_COMMANDS: CommandCodecs<RestoreState> = byType<RestoreState>({
  restore_state: { uploadId: string, parts: integer },
});

/** Refused while a node may hold records: a restored offset could pass them. The upload stays then. */
export function restoreState(
  offsets: SourceOffsetTable,
  uploads: CheckpointTable,
  { uploadId, parts }: RestoreState,
): { readonly outcome: Outcome<RestoreState>; readonly backup?: readonly Uint8Array[] } {
  const [used] = findPartitions(
    offsets,
    ({ owner, earlier }) => owner !== undefined || earlier.length > 0,
  );
  const refusal = used && checkUnowned(offsets, used);
  if (refusal !== undefined) return { outcome: refusal };
  const backup = takeStagedData(uploads, uploadId, parts);
  if (backup !== undefined) return { outcome: { ok: true, result: { changed: true } }, backup };
  const message = "the backup was not replicated completely; nothing was changed, try again";
  return { outcome: refuse("aborted", message) };
}
