/** The sink's side of a `ChangeJournal`: while a cut-over is prepared, it stores the key of each change before the write. */
import { Buffer } from "node:buffer";
import type { RecordList } from "../../../model/record/mod.ts";
import type { StepContext } from "../../../steps/step.ts";
import type { Database, Query } from "../connection/database.ts";
import { unavailable } from "../connection/errors.ts";

/**
 * A pipeline has one row of the kind `watch`, a `baseline` for each equal table, and a `key` for each changed row.
 * An empty key means that any row of its table may have changed.
 */
export const JOURNAL_TABLE = "conveyor_cutover";
/** A sink that has found no journal does not look again for so long. */
export const JOURNAL_CHECK_MS = 1_000;

/** `has_table_privilege` holds if the role has any of a list. */
export const HAS_JOURNAL =
  `select where has_table_privilege(to_regclass('${JOURNAL_TABLE}'), 'select')
  and has_table_privilege(to_regclass('${JOURNAL_TABLE}'), 'insert')`;

/** The order keeps concurrent calls from a deadlock. */
const INSERT = `
  insert into ${JOURNAL_TABLE} select $1, 'key', it->>0, sha256(convert_to(it->>1, 'UTF8')), it->>1
  from json_array_elements($2) it order by 3, 4 on conflict do nothing`;

export function journalNameOf(
  { schema, name }: { readonly schema: string; readonly name: string },
): string {
  return JSON.stringify([schema, name]);
}

export class ChangedKeys {
  #nextCheckMs = -Infinity;

  constructor(private readonly database: Database, private readonly context: StepContext) {}

  /** Stores the keys in a separate transaction, so that refused and skipped changes are listed too. */
  async note(records: RecordList, signal: AbortSignal): Promise<void> {
    const { clock, pipelineId, mode } = this.context;
    const nowMs = clock.monotonic();
    if (nowMs < this.#nextCheckMs || mode.job !== undefined || records.length === 0) return;
    if (records.at(0).change.lsn === undefined) return;
    await this.database.transaction(signal, async (query) => {
      if (await isWatched(query, pipelineId)) await query(INSERT, [pipelineId, entriesOf(records)]);
      else this.#nextCheckMs = nowMs + JOURNAL_CHECK_MS;
    }).catch((error: unknown) => {
      throw unavailable(error);
    });
  }
}

async function isWatched(query: Query, pipelineId: string): Promise<boolean> {
  if ((await query(HAS_JOURNAL)).length === 0) return false;
  const watch = `select from ${JOURNAL_TABLE} where pipeline = $1 and kind = 'watch'`;
  return (await query(watch, [pipelineId])).length > 0;
}

/** A table that is read again can have lost rows without a change, so all its rows count. */
function entriesOf(records: RecordList): string {
  const entries = new Set<string>();
  for (const { change: { op, schema = "", table: name = "" }, key } of records) {
    const text = op === "read" || op === "truncate" ? "" : Buffer.from(key).toString();
    entries.add(JSON.stringify([journalNameOf({ schema, name }), text]));
  }
  return `[${[...entries].join()}]`;
}
