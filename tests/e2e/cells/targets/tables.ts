// Tables as targets: new ones, and existing ones with types and constraints from a seed.

import { pick } from "../pick.ts";
import type { Database } from "../places.ts";
import { chance, type Column } from "../table.ts";
import { type Dialect, DIALECTS } from "./dialects.ts";
import type { Sink, TargetRequest } from "./target.ts";

type Mode = "--append" | "--replace" | "--key=id";

export function tableSink(database: Database): Sink {
  return (request) => {
    const { rng, table, places, needsOtherTypes, isFromDatabase } = request;
    const dialect = DIALECTS[database];
    const client = places.clients[database];
    const mode = chooseMode(request);
    const exists = needsOtherTypes || (table.level !== "plain" && chance(rng, 0.5));
    const before = exists ? defineTable(request, dialect, mode) : "";
    const statements = `drop table if exists target; ${before}`;
    const conversions = database === "postgres" && isFromDatabase ? declareBytes(before) : [];
    // The rows can repeat a key with other values.
    const repeats = mode === "--key=id" ? ["--write", "keepRow=last"] : [];
    return {
      location: client.location,
      flags: ["--into", "target", mode, ...repeats, ...conversions],
      before,
      async reset() {
        // With a binary log, only an administrator of MySQL can create a trigger.
        await (database === "mysql" ? places.mysqlServer.run(statements) : client.run(statements));
      },
      read: () => dialect.read(client),
    };
  };
}

/** The sink refuses the bytes of a database for a text column, unless a conversion is declared. */
function declareBytes(definition: string): string[] {
  const names = definition.match(/c_(bytes|mixed)(?= text)/g) ?? [];
  return names.flatMap((name) => ["--convert", `*.${name}=none`]);
}

function chooseMode({ rng, table }: TargetRequest): Mode {
  if (table.level === "plain") return "--append";
  if (table.columns.length > 1 && chance(rng, 0.35)) return "--key=id";
  // After a dead letter, `--replace` leaves no rows to compare.
  return chance(rng, table.level === "awkward" ? 0.4 : 0.1) ? "--replace" : "--append";
}

function defineTable({ rng, table }: TargetRequest, dialect: Dialect, mode: Mode): string {
  const { columns, level, isDense } = table;
  const hasId = columns.length > 1;
  // Each refused row costs several statements, so only a table with few awkward rows gets narrow types.
  const isStrict = level !== "plain" && !isDense && chance(rng, 0.6);
  const define = ({ name, kind }: Column): string => {
    if (name === "id") return "id bigint";
    const types = dialect.types[kind] ?? [dialect.text];
    if (level === "plain") return `${name} ${types[0]}`;
    const type = chance(rng, 0.2) ? dialect.text : isStrict ? pick(rng, types) : types[0];
    return `${name} ${type}`;
  };
  const definitions = columns.map(define);
  if (level === "plain") return `create table target (${definitions})`;
  if (definitions.length > 2 && chance(rng, 0.15)) definitions.pop();
  else if (isStrict && chance(rng, 0.3)) definitions[definitions.length > 2 ? 1 : 0] += " not null";
  if (chance(rng, 0.3)) definitions.reverse();
  const hasExtra = chance(rng, 0.5);
  if (hasExtra) definitions.push("extra varchar(9) default 'default'");
  if (mode === "--key=id") definitions.push("primary key (id)");
  // The error of a constraint would quote `arrival`, which depends on the number of attempts.
  else if (dialect.arrival !== undefined && !isStrict) definitions.push(dialect.arrival);
  if (hasId && isStrict && chance(rng, 0.4)) definitions.push("check (id <> 5000)");
  const statements = [`create table target (${definitions})`];
  const acceptsOnlyId = hasId && !definitions.some((it) => it.endsWith("not null"));
  // PostgreSQL takes cells for a key only if the table was empty.
  if (acceptsOnlyId && chance(rng, 0.4)) {
    statements.push("insert into target (id) values (0), (4500)");
  }
  // With a key and a trigger, MySQL takes seconds.
  if (hasExtra && chance(rng, mode === "--key=id" ? 0.03 : 0.3)) statements.push(dialect.trigger);
  return statements.join(";\n");
}
