// A second pipeline of a mirror's source, which writes Parquet. DuckDB reads that with the query of the manual.

import { join } from "@std/path";
import { needs } from "../../support/needs/mod.ts";
import type { TestMirror } from "../../support/postgres/mirror.ts";
import { python } from "../../support/s3/tools.ts";
import { until } from "../../support/until.ts";

const PAGE = new URL("../../../docs/lake.md", import.meta.url);

/** `expected.json` has the source's values as text, which DuckDB converts to the types of the lake. */
const COMPARE = `
import duckdb, json
from collections import Counter
from decimal import Decimal
given = json.load(open('expected.json'))
db = duckdb.connect()
db.execute("set timezone = 'UTC'")
lake = db.sql(given['query'])
if sorted(lake.columns) != sorted(given['names']): raise SystemExit(f"columns {lake.columns}, not {given['names']}")
types = dict(zip(lake.columns, map(str, lake.types)))
db.execute('create table expected as select unnest(?::varchar[][]) as r', [given['rows']])
def of_source(i, name):
  type = types[name]
  if type == 'BLOB': return f'unhex(r[{i}][3:])'
  if type.endswith('[]'): return f'r[{i}]::json::{type}'
  return f'r[{i}]' if type == 'JSON' else f'r[{i}]::{type}'
def rows(query):
  def normal(name, text):
    if types[name] == 'JSON' and text is not None: return repr(json.loads(text, parse_float=Decimal))
    return text
  return Counter(tuple(map(normal, given['names'], row)) for row in db.sql(query).fetchall())
theirs = rows('select ' + ', '.join(f'({of_source(i + 1, name)})::varchar' for i, name in enumerate(given['names'])) + ' from expected')
ours = rows('select ' + ', '.join(f'"{name}"::varchar' for name in given['names']) + ' from lake')
short = lambda rows: [[value and value[:40] for value in row] for row in sorted(rows, key=repr)[:2]]
if theirs != ours: print(given['names'], 'only in the source:', short(theirs - ours), 'only in the lake:', short(ours - theirs))
`;

export class TestLake {
  private constructor(private readonly mirror: TestMirror, private readonly id: string) {}

  static async start(mirror: TestMirror, source: object): Promise<TestLake> {
    await needs("lake");
    const id = `${mirror.name}-lake`;
    const table = "${record.metadata.schema}/${record.metadata.table}";
    const path = join(mirror.mirrors.folder, id, table, "part.parquet");
    const file = { path, changes: true, every: "500ms" };
    await mirror.apply(source, {}, { sink: { file } }, id);
    return new TestLake(mirror, id);
  }

  async reread(table: string): Promise<void> {
    await this.mirror.mirrors.api(`pipelines/${this.id}/reread`, { table });
  }

  async countDeadLetters(): Promise<number> {
    return (await this.mirror.mirrors.api(`pipelines/${this.id}`)).dead_letters;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.mirror.mirrors.api(`pipelines/${this.id}?force=true`, undefined, "DELETE");
  }

  /** Waits until the query gives the rows and columns of the source's table. */
  async equal(table: string, key: readonly string[]): Promise<void> {
    const { mirror: { from, mirrors }, id } = this;
    const query = await queryFor(`${id}/public/${table}`, key);
    const columns = await from(
      `select attname, attndims > 0 or format_type(atttypid, null) like '%[]' from pg_attribute
       where attrelid = '${table}'::regclass and attnum > 0 and not attisdropped order by attnum`,
    );
    const names = columns.map((it) => it.split(",")[0]);
    const texts = columns.map((it, i) =>
      it.endsWith(",true")
        ? `to_json(${names[i]})::text`
        : `case when ${names[i]} is not null then format('%s', ${names[i]}) end`
    );
    const found = await from(`select to_json(array[${texts}])::text from ${table}`);
    const expected = { query, names, rows: found.map((it) => JSON.parse(it)) };
    await Deno.writeTextFile(join(mirrors.folder, "expected.json"), JSON.stringify(expected));
    let state = "";
    await until(`the lake has table ${table}`, async () => {
      const difference = await python(mirrors.folder, COMPARE).catch(String);
      if (difference === "") return true;
      const { stages, dead_letters } = await mirrors.api(`pipelines/${id}`);
      const notices = stages.map((it: Record<string, unknown>) => [it.blocked_by, it.warnings]);
      state = `${difference}\n${dead_letters} dead letters; ${notices}`;
      return undefined;
    }, { everyMs: 500, state: () => state });
  }
}

/** Of the recipe; for a table without a key, with the last statement as the manual describes it. */
export async function queryFor(folder: string, key: readonly string[]): Promise<string> {
  const page = await Deno.readTextFile(PAGE);
  const [, recipe = ""] = /```sql\n([^`]*_unchanged[^`]*)```/.exec(page) ?? [];
  const query = recipe.replace("s3://lake/public/orders", folder);
  if (key.length > 0) return query.replace("group by id", `group by ${key}`);
  const rowsOf = (ops: string): string =>
    `select * exclude (_op, _sequence, _unchanged)
     from read_parquet(getvariable('files'), union_by_name = true)
     where _sequence > getvariable('start') and _op in (${ops})`;
  return `${query.split("\n\n")[0]} ${rowsOf("'read', 'insert'")} except all ${rowsOf("'delete'")}`;
}
