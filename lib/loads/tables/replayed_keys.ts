/** Finds the rows of one table whose keys are those of dead letters. */
import { NO_BYTES } from "../../base/mod.ts";
import { isJson, JsonObject, type SourceRecord, type StepRecord } from "../../model/record/mod.ts";
import { STAMP_KEY } from "../../steps/mod.ts";
import type { Scan, SnapshotColumn, SnapshotTable } from "../../databases/tables/snapshot.ts";
import type { TableRows } from "../../databases/tables/table_rows.ts";
import { findColumns } from "../../databases/tables/table_rules.ts";
import type { Batch } from "../group.ts";
import { stampOf, toBatch } from "./table_batches.ts";

/** For more keys, or other ones than integers, the table is scanned. */
const LISTED_KEYS = 10_000;

export class ReplayedKeys {
  /** The dead letters whose key can be read. That of an oversized row has only its beginning. */
  readonly letters: readonly StepRecord[];
  /** After `read`: those whose row is no longer in the source. */
  readonly deleted: StepRecord[] = [];
  readonly scan: Scan;
  /** The last dead letter of each key. */
  readonly #byKey: Map<string | undefined, StepRecord>;

  constructor(
    table: SnapshotTable,
    private readonly key: readonly string[],
    private readonly cursor: readonly string[],
    letters: readonly StepRecord[],
  ) {
    this.letters = letters.filter((it) => valuesOf(it, key) !== undefined);
    this.#byKey = new Map(this.letters.map((it) => [valuesOf(it, key), it]));
    const order = findColumns(table, key) as [SnapshotColumn];
    const values = [...new Set(this.letters.map((it) => valuesOf(it, key.slice(0, 1)) ?? ""))];
    const isListed = values.length <= LISTED_KEYS && values.every((it) => /^-?\d{1,18}$/.test(it));
    this.scan = {
      where: isListed ? `${order[0].sql} in (${values.join() || "null"})` : "true",
      order,
    };
  }

  async *read(id: string, rows: TableRows): AsyncGenerator<Batch> {
    const { metadata, shape } = rows.input;
    const asWritten = ({ payload }: StepRecord): SourceRecord => {
      return { sequence: 0n, position: NO_BYTES, payload, metadata, shape };
    };
    for await (const { records } of rows.read(this.scan)) {
      const found = [...records].flatMap((row) => {
        const key = valuesOf(row, this.key);
        const letter = this.#byKey.get(key);
        this.#byKey.delete(key);
        if (letter === undefined) return [];
        return mayBeEdited(letter) && this.#isSameVersion(letter, row) ? asWritten(letter) : row;
      });
      yield toBatch(id, found);
    }
    for (const letter of this.#byKey.values()) {
      if (mayBeEdited(letter)) yield toBatch(id, [asWritten(letter)]);
      else this.deleted.push(letter);
    }
  }

  /** A dead letter of 0.6.0 has no stamp. */
  #isSameVersion(letter: StepRecord, row: SourceRecord): boolean {
    const stamp = letter.metadata.get(STAMP_KEY);
    if (stamp !== undefined && stamp === stampOf(row.payload)) return true;
    return valuesOf(letter, this.cursor) === valuesOf(row, this.cursor);
  }
}

function mayBeEdited({ metadata, payload }: StepRecord): boolean {
  return metadata.get(STAMP_KEY) !== stampOf(payload);
}

function valuesOf(
  { payload }: Pick<SourceRecord, "payload">,
  names: readonly string[],
): string | undefined {
  const text = new TextDecoder().decode(payload);
  const object = isJson(text) ? JsonObject.parse(text) : undefined;
  return object && names.map((name) => object.get(name)).join();
}
