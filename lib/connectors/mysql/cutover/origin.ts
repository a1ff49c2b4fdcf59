/** A database of MySQL or MariaDB that an application leaves. */
import type { LeftOut } from "../../../steps/capabilities/cutover/findings.ts";
import type {
  SchemaObject,
  Sequence,
  SourceSchema,
  TableName,
  Zone,
} from "../../../steps/capabilities/cutover/schema.ts";
import type { Origin, SourceTable } from "../../../steps/capabilities/cutover/ports.ts";
import type { Client, Database } from "../connection/database.ts";
import { DENIED, errorNumber } from "../connection/errors.ts";
import { quoteName, quoteText } from "../connection/quote.ts";
import { seesAllTables } from "../columns/table.ts";
import { type DescribedTable, describeTable } from "./table.ts";

/** With other modes, `show create table` has other quotes, or leaves things out. */
const SETTINGS = "set sql_mode = '', sql_quote_show_create = 1";
const TOPICS = {
  table: "views",
  trigger: "triggers",
  routine: "routines",
  event: "routines",
} as const;
const LOGS_CASCADES =
  "show global variables where variable_name = 'innodb_native_foreign_keys' and value = 'OFF'";
const OWN_TABLES = /^conveyor_(tables|requests|progress|loads|locks)$/;
/** A prepared transaction has no connection once its client has left. */
const WRITERS = `select trx_mysql_thread_id, db from information_schema.innodb_trx
  left join information_schema.processlist on id = trx_mysql_thread_id where trx_rows_modified > 0`;
/** MySQL answers `xa recover` so without the privilege `xa_recover_admin`. */
const XA_DENIED = 1401;
const PREPARED = "an XA transaction is prepared, and `xa recover` lists it";

/** The origin changes the settings of its connections, so `database` must be its own. */
export class MysqlOrigin implements Origin {
  constructor(
    private readonly database: Database,
    private readonly nullsZeroDates: boolean,
    private readonly signal: AbortSignal,
  ) {}

  read(tables: readonly SourceTable[]): Promise<SourceSchema> {
    return this.database.use({ signal: this.signal }, async (client) => {
      await client.execute(SETTINGS);
      const schemas = [...new Set(tables.map(({ schema }) => quoteText(schema)))].join(", ") ||
        "null";
      const fold = (name: string) => client.server.ignoresCase ? name.toLowerCase() : name;
      const keyOf = (schema: string, name: string) => JSON.stringify([fold(schema), fold(name)]);
      const ids = new Map(tables.map((it) => [keyOf(it.schema, it.name), it.sqlName]));
      const collations = Map.groupBy(
        await client.rows(`select table_schema, table_name, column_name, collation_name
          from information_schema.columns where table_schema in (${schemas}) and collation_name is not null`),
        ([schema, name]) => keyOf(schema ?? "", name ?? ""),
      );
      const logsCascades = (await client.rows(LOGS_CASCADES)).length > 0;
      const described: DescribedTable[] = [];
      const counters: Sequence[] = [];
      for (const table of tables) {
        const [[, statement] = []] = await client.rows(
          `show create table ${quoteName(table.schema)}.${quoteName(table.name)}`,
        );
        const own = collations.get(keyOf(table.schema, table.name)) ?? [];
        described.push(describeTable(table, String(statement), {
          nullsZeroDates: this.nullsZeroDates,
          logsCascades,
          idOf: (schema, name) => ids.get(keyOf(schema, name)) ?? `${schema}.${name}`,
          collations: new Map(
            own.map(([, , column, collation]) => [column ?? "", collation ?? ""]),
          ),
        }));
        for (const sequence of described.at(-1)?.sequences ?? []) {
          counters.push(await withCounter(client, sequence, table));
        }
      }
      const others = await readOthers(
        client,
        schemas,
        (schema, name) => ids.has(keyOf(schema, name)),
      );
      const unseen: LeftOut[] = [];
      for (const schema of new Set(tables.map((it) => it.schema))) {
        unseen.push(...await describeHidden(client, schema));
      }
      return {
        tables: described.map(({ table }) => table),
        ...others,
        sequences: [...counters, ...others.sequences],
        materializedViews: [],
        grants: [],
        largeObjects: [],
        collation: undefined,
        zone: await readZone(client),
        release: undefined,
        isForeign: true,
        leftOut: [...unseen, {
          topic: "comments",
          name: "comments, users and privileges",
          reason: "",
        }],
        differences: described.flatMap(({ differences }) => differences),
      };
    });
  }

  /** Only with the privilege `process`, and only sessions that use the database of a table. */
  writers(tables: readonly SourceTable[]): Promise<readonly string[]> {
    return this.database.use({ signal: this.signal }, async ({ rows }) => {
      const ifAllowed = (statement: string): ReturnType<typeof rows> =>
        rows(statement).catch((error: unknown) => {
          if ([...DENIED, XA_DENIED].includes(errorNumber(error))) return [];
          throw error;
        });
      const open = await ifAllowed(WRITERS);
      const isPrepared = open.some(([id]) => Number(id) === 0) ||
        (await ifAllowed("xa recover")).length > 0;
      const own = open.filter(([, database]) => tables.some(({ schema }) => schema === database))
        .map(([id, database]) =>
          `connection ${id} has uncommitted changes in database ${database}`
        );
      return isPrepared ? [...own, PREPARED] : own;
    });
  }
}

/** A table whose counter is per group shows none. The counter then starts above all rows. */
async function withCounter(
  { rows }: Client,
  sequence: Sequence,
  table: SourceTable,
): Promise<Sequence> {
  if (typeof sequence.counter === "string" || sequence.counter.value > 1n) return sequence;
  const [[last] = []] = await rows(
    `select concat(floor(max(${quoteName(sequence.owner?.column ?? "")})))
    from ${quoteName(table.schema)}.${quoteName(table.name)}`,
  );
  const value = BigInt(last ?? 0) + 1n;
  return value > 1n ? { ...sequence, counter: { value, isUsed: false } } : sequence;
}

/** `schemas`: a list for `in`. */
async function readOthers(
  client: Client,
  schemas: string,
  isMirrored: (schema: string, name: string) => boolean,
): Promise<Pick<SourceSchema, "sequences" | "objects" | "otherTables">> {
  const sequences: Sequence[] = [];
  const objects: SchemaObject[] = [];
  const otherTables: TableName[] = [];
  for (const [view, topic] of Object.entries(TOPICS)) {
    const kind = view === "table" || view === "routine" ? `${view}_type` : `'${view}'`;
    const rows = await client.rows(`select ${kind}, ${view}_schema, ${view}_name
      from information_schema.${view}s where ${view}_schema in (${schemas}) order by 1, 2, 3`);
    for (const [type = "", schema = "", name = ""] of rows.map((row) => row.map(String))) {
      if (type === "SEQUENCE") sequences.push(await readSequence(client, schema, name));
      else if (view !== "table" || type === "VIEW") {
        objects.push({ id: `${type.toLowerCase()} ${schema}.${name}`, topic, name });
      } else if (!isMirrored(schema, name) && !OWN_TABLES.test(name)) {
        otherTables.push({ id: `${schema}.${name}`, schema, name });
      }
    }
  }
  return { sequences, objects, otherTables };
}

async function readZone({ rows, server: { zone } }: Client): Promise<Zone> {
  if (zone === undefined) return { name: "UTC", setting: "UTC", offsetsS: [0, 0] };
  const offsets = ["utc_timestamp()", "utc_timestamp() + interval 6 month"].map((time) =>
    `timestampdiff(second, ${time}, convert_tz(${time}, '+00:00', ${quoteText(zone.setting)}))`
  );
  const [row = []] = await rows(`select ${offsets.join(", ")}`);
  const offsetsS = row.map(Number);
  const isNamed = zone.setting !== "SYSTEM" && !/^[+-]/.test(zone.setting);
  const [now = 0, later] = offsetsS;
  return {
    name: zone.name,
    setting: isNamed ? zone.setting : now === later ? fixedZoneOf(now) : undefined,
    offsetsS,
  };
}

/** PostgreSQL reads a bare offset as POSIX does, with the opposite sign. */
function fixedZoneOf(offsetS: number): string {
  const minutes = Math.abs(offsetS) / 60;
  const time = [Math.floor(minutes / 60), minutes % 60].map((it) => String(it).padStart(2, "0"))
    .join(":");
  return offsetS < 0 ? `<-${time}>+${time}` : `<+${time}>-${time}`;
}

/** What the server hides from the user in a database. */
async function describeHidden(client: Client, schema: string): Promise<LeftOut[]> {
  // A grant escapes the wildcards in the name of a database.
  const grants = (await client.rows("show grants")).map(([line]) =>
    String(line).replaceAll("\\", "")
  )
    .filter((line) => ["*", quoteName(schema)].some((it) => line.includes(` ON ${it}.* TO `)));
  const isGranted = (privilege: string): boolean =>
    grants.some((line) =>
      new RegExp(`^GRANT [A-Z_, ]*\\b(ALL PRIVILEGES|${privilege})\\b`).test(line)
    );
  const hidden = Object.entries({ triggers: "TRIGGER", routines: "EXECUTE", events: "EVENT" })
    .filter(([, privilege]) => !isGranted(privilege));
  if (!await seesAllTables(client, schema)) hidden.unshift(["other tables", "SELECT"]);
  return hidden.map(([kind, privilege]) => ({
    topic: "hidden objects",
    name: `any ${kind} of ${schema}`,
    reason: `the user sees their names only with the privilege ${privilege.toLowerCase()}`,
  }));
}

/** Reads a sequence of MariaDB. The values in its cache are skipped. */
async function readSequence({ rows }: Client, schema: string, name: string): Promise<Sequence> {
  const [row = []] = await rows(
    `select next_not_cached_value, minimum_value, maximum_value, start_value,
    increment, cycle_option from ${quoteName(schema)}.${quoteName(name)}`,
  );
  const [next = 1n, min = 1n, max = 1n, start, step, cycles] = row.map((it) => BigInt(String(it)));
  const increment = step || 1n;
  const value = next > max ? max : next < min ? min : next;
  return {
    id: `${schema}.${name}`,
    schema,
    name,
    options: `increment ${increment} minvalue ${min} maxvalue ${max} start ${start}${
      cycles ? " cycle" : ""
    }`,
    increment,
    cycles: cycles === 1n,
    counter: { value, isUsed: value !== next },
  };
}
