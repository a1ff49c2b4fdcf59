/** `--replay` reads the keys of dead letters again, since a later run can have delivered a newer row. */
import { appendFile } from "node:fs/promises";
import { join } from "../../base/paths/mod.ts";
import type { SnapshotTable } from "../../databases/tables/snapshot.ts";
import type { Method } from "../../databases/tables/table_rules.ts";
import type { StepRecord } from "../../model/record/mod.ts";
import type { TableLoad } from "../../steps/mod.ts";
import type { KeptList } from "../list/kept_list.ts";
import { ReplayedKeys } from "./replayed_keys.ts";
import type { TableTask } from "./table_tasks.ts";

const DELETED_FILE = "deleted.jsonl";

export class KeyReplay {
  readonly #replayed = new Set<StepRecord | undefined>();

  constructor(private readonly kept: KeptList, private readonly letters: readonly StepRecord[]) {}

  /** Returns undefined if the table has no dead letters. */
  taskOf(table: SnapshotTable, { key }: Method, entry: TableLoad): TableTask | undefined {
    const letters = this.letters.filter(({ metadata }) =>
      metadata.get("table") === table.name?.name && metadata.get("schema") === table.name?.schema
    );
    if (letters.length === 0 || key.length === 0) return undefined;
    const keys = new ReplayedKeys(table, key, entry.cursor, letters);
    return {
      action: "replayed",
      notes: [],
      load: { ...entry, replays: (entry.replays ?? 0) + 1 },
      scans: [keys.scan],
      read: (rows) => keys.read(entry.id, rows),
      onEnded: async () => {
        if (keys.deleted.length > 0) await this.#keepDeleted(keys.deleted);
        for (const letter of keys.letters) this.#replayed.add(letter);
      },
    };
  }

  /** Removes the dead letters of the tables that have succeeded from their file. */
  async removeLetters(): Promise<void> {
    const { job, source } = this.kept.options;
    await job.rejects?.remove(source.spec.id, (index) => this.#replayed.has(this.letters[index]));
  }

  async #keepDeleted(deleted: readonly StepRecord[]): Promise<void> {
    const path = join(this.kept.options.dataDir, DELETED_FILE);
    const lines = deleted.map(({ payload }) => `${new TextDecoder().decode(payload)}\n`);
    const name = deleted[0]?.metadata.get("table") ?? "the query";
    await appendFile(path, lines.join(""), { mode: 0o600, flush: true });
    this.kept.warn(
      "earlier_state",
      `${name} no longer has the rows of ${deleted.length} dead letters, so they are not ` +
        `replayed; they were added to ${path}`,
    );
  }
}
