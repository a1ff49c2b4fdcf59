// Random changes and migrations of tables with all common types.

import type { Rng } from "../../../lib/base/mod.ts";
import { LARGE } from "./cases.ts";

/** Values as expressions of an integer `#`. */
const TYPES: Readonly<Record<string, string>> = {
  int: "#",
  bigint: "# * 90071992547409::bigint",
  "numeric(12,3)": "# / 7.0",
  numeric: "# * 1.10",
  float8: "case # % 5 when 0 then 'NaN' else # / 3.0::float8 end",
  text:
    `case # % 9 when 0 then ${LARGE} when 1 then '2024-05-01T10:00:00+02:00' else E'ä"\\\\\\t' || # end`,
  "varchar(40)": "md5(#::text)",
  bool: "# % 2 = 0",
  date: "date '2020-01-01' + #",
  time: "case # % 5 when 0 then time '24:00' else time '00:00' + # * interval '1.5 s' end",
  timestamp: "timestamp '2020-01-01' + # * interval '1.000001 hours'",
  timestamptz: "timestamptz '2020-01-01 00:00+02' + # * interval '1 hour'",
  interval: "# * interval '-1 day -2 hours'",
  uuid: "md5(#::text)::uuid",
  bytea: "decode(md5(#::text), 'hex')",
  jsonb: "(array['null', '7', '\"s\"', '{\"a\": [1.10]}'])[# % 4 + 1]::jsonb",
  json: "(array['null', ' [1, 2]', '{\"a\":\"\\u0000\"}'])[# % 3 + 1]::json",
  "int[]": "case # % 3 when 0 then '{}' else array[#, null] end",
  "text[]": "array['NULL', null, '{' || #]",
  inet: "inet '10.0.0.0' + #",
};

type Column = { name: string; type: string };
export type Table = { name: string; key: string[]; readonly columns: Column[] };

export class Workload {
  readonly tables: Table[] = [["id"], ["id"], ["id", "shop"], []].map((key, i) => ({
    name: `t${i}`,
    key,
    columns: Object.keys(TYPES).filter((_, n) => i === 0 || n % 3 === i - 1).map((type, n) => ({
      name: `c${n}`,
      type,
    })),
  }));
  #count = 1_000;

  constructor(private readonly rng: Rng) {}

  pick<T>(items: readonly T[]): T {
    return items[this.#below(items.length)]!;
  }

  setUp(): string {
    return this.tables.map((table) => {
      const { name, key, columns } = table;
      const identity = key.length > 0 ? `add primary key (${key})` : "replica identity full";
      return `create table ${name} (id int not null, shop int not null, ${
        columns.map((it) => `${it.name} ${it.type}`)
      });
        alter table ${name} ${identity}; ${this.#insert(table, 1, 300)};`;
    }).join("") + `create publication p for table ${this.tables.map(({ name }) => name)}`;
  }

  change(): string {
    const table = this.pick(this.tables);
    const { name, type } = this.pick(table.columns);
    const some = `where id % 23 = ${this.#below(23)}`;
    return this.pick([
      () => this.#insert(table, this.#count, this.#count += 20),
      () => `update ${table.name} set ${name} = ${this.#value(type, "id")} ${some}`,
      () => `update ${table.name} set ${name} = null ${some}`,
      () =>
        `update ${table.name} set id = ${++this
          .#count} where id = (select min(id) from ${table.name})`,
      () => this.#below(25) === 0 ? `truncate ${table.name}` : `delete from ${table.name} ${some}`,
    ])();
  }

  /** Each statement is a transaction. */
  migration(): string[] {
    const table = this.pick(this.tables);
    const [alter, column, type] = [
      `alter table ${table.name}`,
      this.pick(table.columns),
      this.pick(Object.keys(TYPES)),
    ];
    const [old, name] = [column.name, `n${++this.#count}`];
    return this.pick<() => string[]>([
      () => (table.columns.push({ name, type }), [`${alter} add ${name} ${type}`]),
      () => (table.columns.push({ name, type: "int" }), [`${alter} add ${name} int default 5`]),
      () => [`${alter} rename ${old} to ${column.name = name}`],
      () => [
        `${alter} alter ${old} drop default, alter ${old} type ${column.type = type} using ${
          this.#value(type, "id")
        }`,
      ],
      () =>
        table.columns.length < 3
          ? []
          : [`${alter} drop ${table.columns.splice(table.columns.indexOf(column), 1)[0]!.name}`],
      () => [`${alter} rename to ${table.name = name}`],
      () => {
        const other = this.pick(table.columns);
        [column.name, other.name] = [other.name, old];
        return other === column ? [] : [
          `${alter} rename ${old} to x; ${alter} rename ${column.name} to ${old}; ${alter} rename x to ${column.name}`,
        ];
      },
      () => {
        if (table.key.length === 0) return [];
        table.key = table.key.length === 1 ? ["shop", "id"] : ["id"];
        return [
          `do $$ begin execute '${alter} drop constraint ' || (select conname from pg_constraint
          where conrelid = '${table.name}'::regclass and contype = 'p'); end $$; ${alter} add primary key (${table.key})`,
        ];
      },
      () => [
        `alter publication p drop table ${table.name}`,
        `delete from ${table.name} where id % 5 = 0; ${
          this.#insert(table, this.#count, this.#count += 5)
        }`,
        `alter publication p add table ${table.name}`,
      ],
    ])();
  }

  #insert({ name, columns }: Table, after: number, last: number): string {
    return `insert into ${name} (id, shop, ${columns.map((it) => it.name)})
      select i, i % 3, ${columns.map((it) => this.#value(it.type, "i"))} from generate_series(${
      after + 1
    }, ${last}) i`;
  }

  /** `alter column … using` takes no subquery. */
  #value(type: string, of: string): string {
    const value = TYPES[type]!.replaceAll("#", `(${of} + ${this.#below(100)})`);
    return `(${of === "id" ? value.replace(LARGE, "repeat('x', 9)") : value})::${type}`;
  }

  #below(count: number): number {
    return Math.floor(this.rng.next() * count);
  }
}
