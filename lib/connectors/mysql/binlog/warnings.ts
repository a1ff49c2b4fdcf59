/** What a source says about its server and tables. */
import type { StepContext } from "../../../steps/step.ts";
import type { Catalog, Table } from "./catalog.ts";
import { type Position, POSITION_FORMAT } from "./position.ts";
import { type LogEnd, type Settings, Unlogged } from "./server.ts";

const CASCADE = /^ *CONSTRAINT .* FOREIGN KEY .* ON (DELETE|UPDATE) (CASCADE|SET NULL)/m;
const REPLICA =
  "the server is a replica that does not log what it replicates; set log_slave_updates, or connect to the primary";

/** Looks at the position as it is stored, since GTIDs that do not fit are left out. */
export function warnOfLostGtids(
  position: Position,
  { hasGtids }: Settings,
  { status }: StepContext,
): void {
  const stored = POSITION_FORMAT.decode(POSITION_FORMAT.encode(position));
  status.setWarning(
    "gtids",
    hasGtids && stored?.gtids === undefined
      ? "the offset has no GTIDs, since the server has some with a tag or of too many servers; the source " +
        "follows the files of this server's binary log, and has to read all rows again after a failover"
      : undefined,
  );
}

/** Throws if the log cannot have the changes of a table. */
export function checkCatalog(
  { tables }: Catalog,
  { logsCascades, hidesReplicated }: Settings,
  { hasSchema, isFiltered }: LogEnd,
  { status, pipelineId }: StepContext,
): void {
  const hidden = tables.filter(({ schema }) => !hasSchema(schema));
  const [first] = hidden;
  if (first !== undefined) {
    throw new Unlogged(
      `the binary log leaves out database ${first.schema}; remove binlog_do_db and binlog_ignore_db from the ` +
        "server's configuration",
      hidden.map(({ oid }) => oid),
    );
  }
  if (hidesReplicated === "all") throw new Unlogged(REPLICA);
  status.setWarning("replica", hidesReplicated && REPLICA);
  status.setWarning(
    "filter",
    isFiltered
      ? "the binary log lacks `truncate`, `alter table` and the like from a session whose current database it " +
        "leaves out; remove binlog_do_db and binlog_ignore_db from the server's configuration, or run " +
        `\`reread ${pipelineId} TABLE\` after such a statement`
      : undefined,
  );
  const warn = (key: string, has: (table: Table) => boolean, text: (names: string) => string) => {
    const names = tables.filter(has).map(({ sqlName }) => sqlName).join(", ");
    status.setWarning(key, names === "" ? undefined : text(names));
  };
  warn(
    "keys",
    ({ key }) => key.length === 0,
    (names) =>
      `no primary key in ${names}: after a crash, a sink can have rows twice; then run \`reread ${pipelineId} TABLE\``,
  );
  warn(
    "cascades",
    ({ facts }) => !logsCascades && CASCADE.test(facts.version),
    (names) =>
      `foreign keys of ${names} delete or change rows that the binary log does not show; run ` +
      `\`verify ${pipelineId} --repair\` after such changes, or use MySQL 9.6 without innodb_native_foreign_keys`,
  );
  status.setWarning(
    "empty",
    tables.length === 0 ? "the database has no tables that the user may read" : undefined,
  );
}
