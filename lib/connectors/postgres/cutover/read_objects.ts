/** Describes what a source or target has beside its tables and sequences. */
import type {
  MaterializedView,
  Schema,
  SchemaObject,
  TableName,
  Zone,
} from "../../../steps/capabilities/cutover/schema.ts";
import type { Query } from "../connection/database.ts";
import * as queries from "./object_queries.ts";

type ObjectRow = Pick<SchemaObject, "id" | "topic"> & {
  readonly isImplied: boolean;
  readonly body: string | null;
  readonly state: string | null;
  readonly query?: string | null;
  readonly schema?: string | null;
  readonly name?: string | null;
  readonly labels?: readonly string[] | null;
  readonly statement?: string | null;
  readonly needs?: readonly string[];
  readonly reason?: string | null;
  readonly root?: number | null;
};
type GrantRow = {
  readonly object: string;
  readonly role: string;
  readonly privileges: string[];
  readonly isImplied: boolean;
};

/** `ids`: those of the tables that are read, by their oids. The search path has to be empty. */
export async function readObjects(
  query: Query,
  ids: ReadonlyMap<number, string>,
): Promise<Omit<Schema, "tables" | "sequences" | "zone">> {
  const oids = `{${[...ids.keys()].join()}}`;
  const [objects, properties, otherTables, materializedViews, grants, ranges, [database]] =
    await Promise.all([
      query<ObjectRow>(queries.OBJECTS),
      query<ObjectRow>(queries.PROPERTIES, [oids]),
      query<TableName>(queries.OTHER_TABLES, [oids]),
      query<MaterializedView>(queries.MATERIALIZED_VIEWS),
      query<GrantRow>(queries.GRANTS),
      query<{ first: number; last: number }>(queries.LARGE_OBJECTS),
      query<{ collation: string; release: number }>(queries.DATABASE),
    ]);
  return {
    objects: [...objects, ...properties].map((it) => toObject(it, ids)),
    otherTables,
    materializedViews,
    grants: grants.flatMap(({ privileges, ...grant }) =>
      privileges.map((privilege) => ({ ...grant, privilege }))
    ),
    largeObjects: ranges.map(({ first, last }) => [first, last]),
    collation: database?.collation.replace(/utf-?8$/i, "UTF-8"),
    release: database?.release,
  };
}

/** Returns the zone of the transaction, and the one that other clients get. The transaction stays in the second. */
export async function readZones(query: Query): Promise<readonly [own: Zone, ofClients: Zone]> {
  const [[own], , [ofClients]] = await Promise.all([
    query<Zone>(queries.ZONE),
    query("set local timezone to default"),
    query<Zone>(queries.ZONE),
  ]);
  return [own as Zone, ofClients as Zone];
}

function toObject(row: ObjectRow, ids: ReadonlyMap<number, string>): SchemaObject {
  const { id, topic, isImplied, statement, labels, needs = [] } = row;
  const list = labels ? ` (${labels.map((it) => `'${it.replaceAll("'", "''")}'`).join(", ")})` : "";
  return {
    id,
    topic,
    isImplied,
    schema: row.schema ?? undefined,
    name: row.name ?? undefined,
    labels: labels ?? undefined,
    definition: statement ? { text: statement + list, columns: [], needs } : undefined,
    reason: row.reason ?? undefined,
    partOf: row.root ? ids.get(row.root) : undefined,
    body: row.body ?? undefined,
    query: row.query ?? undefined,
    state: row.state ?? undefined,
  };
}
