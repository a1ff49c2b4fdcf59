/** What the sink of a mirror asks of its source. */
import { Buffer } from "node:buffer";
import { JsonObject } from "../../model/record/mod.ts";
import { DONE, PermanentError, rejected, type SinkContext } from "../../steps/step.ts";
import { fromRecordKey, valuesOf } from "../mirror/keys.ts";
import type { MirrorSource, ReadRequest } from "../../steps/capabilities/mirror_ports.ts";
import type { Row, Rows } from "./rows.ts";

/** A change that blocks the sink, and the fields that can be the cause. */
export type Refusal = { readonly row: Row; readonly names: readonly string[] };

/** A row that was asked for in place of a refused change, with the values that the source had then. */
type Asked = { readonly values: string; readonly atMs: number };

const ASKED_ROWS = 10_000;

export class SourceAccess {
  /** By table and key. */
  readonly #asked = new Map<string, Asked>();

  constructor(private readonly context: SinkContext<"replica">) {}

  /** Leaves out the changes whose rows the source delivers again. */
  async skipReread({ rows, results }: Rows, signal: AbortSignal): Promise<void> {
    const { mirrors } = this.context;
    const replayed: Row[] = [];
    for (const row of rows) {
      if (row === undefined) continue;
      const { shape, op } = row;
      // The rows of a table without a key are not ordered.
      const isReplayed = shape?.table === undefined && row.isChange &&
        (op === "truncate" || row.record.key.length > 0) && mirrors?.isReplayed(row.record);
      if (isReplayed) replayed.push(row);
      if (isReplayed || shape?.table?.isOutdated) results[row.index] = DONE;
    }
    await this.request(replayed, (row) => row.op === "truncate", signal).catch(
      (error: unknown) => {
        if (!(error instanceof PermanentError)) throw error;
        for (const { index } of replayed) results[index] = rejected(error.message);
      },
    );
  }

  /**
   * A correction in the source waits behind the refused change. So if the row is gone, or has values now that
   * the sink `takes`, this leaves the change out and has the row read again; also other changes with the same
   * correction. Returns whether it did.
   */
  async skipCorrected(
    refusal: Refusal,
    found: Rows,
    takes: (corrected: Row) => Promise<boolean>,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { mirrors, mode, clock } = this.context;
    const { row, names } = refusal;
    // Such a job reads no request.
    if (mode.kind === "whole_job" || row.record.key.length === 0) return false;
    const refused = valuesIn(row, names);
    const alike = found.rows.filter((it): it is Row =>
      it?.op === "upsert" && it.shape?.table === row.shape?.table &&
      found.results[it.index] === undefined && valuesIn(it, names) === refused
    );
    const now = await mirrors
      ?.withMirrorSource(row.record.sourceId, signal, (it) => findValues(it, refusal, alike)) ?? [];
    const current = now[alike.indexOf(row)];
    const values = current?.join() ?? refused;
    if (values === refused || this.#isAnswer(row, values)) return false;
    const object = row.object.copy();
    current?.forEach((json, i) => object.set(names[i] as string, json));
    if (values !== "" && !await takes(row.withFields(object))) return false;
    const corrected = alike.filter((_, i) => now[i]?.join() === values);
    const asked = { values, atMs: clock.wall() };
    await this.request(corrected, () => false, signal);
    for (const it of corrected) {
      found.results[it.index] = DONE;
      const id = idOf(it);
      if (this.#asked.size < ASKED_ROWS || this.#asked.has(id)) this.#asked.set(id, asked);
    }
    return true;
  }

  /** Whether the source of the row has a table with this name now. */
  async hasTable({ record }: Row, sqlName: string, signal: AbortSignal): Promise<boolean> {
    const tables = await this.context.mirrors
      ?.withMirrorSource(record.sourceId, signal, (it) => it.tables());
    return tables?.some((it) => it.sqlName === sqlName) ?? false;
  }

  /** Returns a table of the row's source whose name differs from that of its own only in letter case. */
  async findTwin({ record }: Row, signal: AbortSignal): Promise<string | undefined> {
    const { schema, table: own = "" } = record.change;
    const tables = await this.context.mirrors
      ?.withMirrorSource(record.sourceId, signal, (it) => it.tables());
    return tables?.find((it) =>
      it.schema === schema && it.name !== own && it.name.toLowerCase() === own.toLowerCase()
    )?.sqlName;
  }

  async request(
    rows: readonly Row[],
    isForTable: (row: Row) => boolean,
    signal: AbortSignal,
  ): Promise<void> {
    for (const [sourceId, some] of Map.groupBy(rows, ({ record }) => record.sourceId)) {
      const requests = some.map((row): ReadRequest => {
        const { schema = "", table: name = "" } = row.record.change;
        return { schema, name, keys: isForTable(row) ? undefined : [keyOf(row)] };
      });
      await this.context.mirrors?.request(sourceId, requests, signal);
    }
  }

  /** The source can write a value in two ways. A row that comes back as it was must not be asked for again. */
  #isAnswer(row: Row, values: string): boolean {
    const asked = this.#asked.get(idOf(row));
    const { change, eventTimeMs = Infinity } = row.record;
    return asked?.values === values && change.op === "read" && eventTimeMs >= asked.atMs;
  }
}

function keyOf({ record }: Row): string {
  return Buffer.from(record.key).toString();
}

function idOf(row: Row): string {
  return `${row.table} ${keyOf(row)}`;
}

function valuesIn({ object }: Row, names: readonly string[]): string {
  return names.map((name) => object.get(name)).join();
}

/** The values of each of the rows, and none for one that is gone. Empty if the table is not as it was. */
async function findValues(
  mirrorSource: MirrorSource,
  { row: { shape, record }, names }: Refusal,
  rows: readonly Row[],
): Promise<readonly string[][]> {
  const table = (await mirrorSource.tables()).find((it) => it.sqlName === shape?.table?.name);
  const columns = names.flatMap((name) => {
    const id = shape?.fields.find((it) => it.name === name)?.id;
    const own = table?.shape.fields.find((it) => it.id === id) ??
      table?.shape.fields.find((it) => it.name === name);
    return own === undefined ? [] : { name: own.name, isConverted: true };
  });
  const key = JsonObject.parse(Buffer.from(record.key).toString())?.names ?? [];
  const keys = rows.flatMap((it) => fromRecordKey(key, keyOf(it)) ?? []);
  if (table === undefined || columns.length < names.length || keys.length < rows.length) return [];
  const found = await mirrorSource.reader
    .find({ table: table.sqlName, key, columns, givesValues: true }, keys);
  return found.map((it) => valuesOf(it?.digest ?? "[]"));
}
