/** `replaceWhere` for MySQL. The staging table has only the new rows, so each write can be checked there. */
import {
  invalidCondition,
  outsidePart,
  type ReplacedPart,
} from "../../../databases/sql/job/replaced_part.ts";
import { PermanentError } from "../../../steps/step.ts";
import { bindCondition, type Clock, clockOf } from "../columns/period.ts";
import { CREATED_FOR, type MysqlColumn, type MysqlTable, readTable } from "../columns/table.ts";
import type { Client } from "../connection/database.ts";
import { errorNumber, isLasting } from "../connection/errors.ts";
import { partsOf, quoteName, quoteTable } from "../connection/quote.ts";
import { setZone, UTC } from "../connection/session_settings.ts";
import { stagingNameOf } from "./staging_table.ts";

type Columns = Pick<MysqlTable, "columns">;

export class MysqlPart {
  /** `isInServerZone`: see the option `serverSettings`. */
  constructor(private readonly part: ReplacedPart, private readonly isInServerZone: boolean) {}

  /** Returns the condition for the table `name`, with its period. */
  conditionFor(client: Client, name: string, { columns }: Columns): Promise<string> {
    const findClocks = (wanted: string): Clock[] =>
      columns.filter((it) => it.name.toLowerCase() === wanted).map((it) => this.#clockOf(name, it));
    return bindCondition(client, this.part.condition, this.part.period, findClocks, "local");
  }

  /** Throws PermanentError if the condition does not fit the table. */
  async countRows(client: Client, name: string): Promise<number> {
    const condition = await this.conditionFor(client, name, await readTable(client, name));
    const rows = `count(*) from ${quoteTable(name)}`;
    const [count] = await this.#select(client, name, rows, [condition]);
    return Number(count);
  }

  /** Throws PermanentError if the condition does not fit the table. */
  async inspect(client: Client, name: string, table: Columns): Promise<void> {
    const condition = await this.conditionFor(client, name, table);
    await this.#select(client, name, `1 from ${quoteTable(name)}`, [`false and ${condition}`]);
  }

  /** Call once the staging table exists. Without an index, each `checkWrite` would read all new rows again. */
  async indexStaging(client: Client, name: string): Promise<void> {
    const staging = stagingNameOf(name);
    const table = await readTable(client, staging);
    for (const { name: column } of this.#findNamed(table)) {
      if (table.indexes.some(({ columns }) => columns[0] === column)) continue;
      await client.execute(`alter table ${quoteTable(staging)} add index (${quoteName(column)})`)
        .catch((error: unknown) => {
          // A type such as `longtext` takes no index.
          if (errorNumber(error) === 0) throw error;
        });
    }
  }

  /** Call after each write to the staging table, in a session in UTC. Throws WriteError. */
  async checkWrite(client: Client, name: string, table: Columns): Promise<void> {
    const condition = await this.conditionFor(client, name, table);
    const nulls = this.#findNamed(table)
      .map((it) => `${quoteName(it.name)} is null and ${condition} is null`);
    // The condition can qualify a column with the name of its table.
    const rows = `1 from ${quoteTable(stagingNameOf(name))} as ${quoteName(partsOf(name)[0])}`;
    const zone = this.isInServerZone ? client.server.zone?.setting : undefined;
    if (zone !== undefined) await setZone(client, zone);
    try {
      // Unlike `is not true`, these forms can use an index. The count before the commit finds any other null.
      const found = await this.#select(client, name, rows, [`not ${condition}`, ...nulls]);
      if (found.length > 0) throw outsidePart();
    } finally {
      if (zone !== undefined) await setZone(client, UTC);
    }
  }

  #findNamed({ columns }: Columns): MysqlColumn[] {
    return columns.filter(({ name }) =>
      new RegExp(String.raw`(?<![\w:])${RegExp.escape(name)}(?!\w)`, "i").test(this.part.condition)
    );
  }

  /** Returns the first row that meets any of the conditions; empty if there is none. */
  async #select(
    client: Client,
    name: string,
    rows: string,
    conditions: readonly string[],
  ): Promise<readonly unknown[]> {
    const selects = conditions.map((it) => `(select ${rows} where ${it} limit 1)`);
    const [row = []] = await client.rows(selects.join(" union all ")).catch((error: unknown) => {
      throw isLasting(error) ? invalidCondition(name, error) : error;
    });
    return row;
  }

  /** `create` makes a `datetime` for all times, and stores those with a zone in UTC. */
  #clockOf(table: string, { name, family, comment }: MysqlColumn): Clock {
    const clock = clockOf(family) ?? "local";
    if (family !== "datetime" || !comment.startsWith(CREATED_FOR)) return clock;
    const type = this.part.findInputType(table, name);
    if (type === undefined) return "utc";
    if (type.kind === "timestamp") return type.hasZone ? "utc" : "local";
    const boundaries = Object.values(this.part.period ?? {});
    if (type.kind === "date" || boundaries.every(({ offset }) => offset === UTC)) return "local";
    throw new PermanentError(
      `the input does not show whether column "${name}" of table ${table} has local times or UTC; ` +
        "state its type with the option types of the source",
    );
  }
}

/** The new rows must not get the ids of those that stay. */
export async function continueCounter(
  client: Client,
  name: string,
  { columns }: Columns,
): Promise<void> {
  const column = columns.find(({ isAutoIncrement }) => isAutoIncrement);
  if (column === undefined) return;
  const [[next] = []] = await client.rows(
    `select greatest(ifnull(max(${quoteName(column.name)}), 0), 0) + 1 from ${quoteTable(name)}`,
  );
  await client.execute(`alter table ${quoteTable(stagingNameOf(name))} auto_increment = ${next}`);
}

/** Returns the statement that deletes the rows whose keys the new ones have, such as a row that has moved into the period. */
export function deleteByKey(name: string, key: readonly string[]): string {
  const table = quoteTable(name);
  const staging = quoteTable(stagingNameOf(name));
  return `delete ${table} from ${table} join ${staging} using (${key.map(quoteName)})`;
}
