/** What a source says about its server and tables. */
import { STEP_LIMITS } from "../../../base/mod.ts";
import { listNames } from "../../../databases/changes/selection.ts";
import { PermanentError, type SourceContext } from "../../../steps/step.ts";
import type { Catalog, Table } from "./catalog.ts";
import { fitInPosition, type Position, POSITION_FORMAT } from "./position.ts";
import { type LogEnd, type Settings, Unlogged } from "./server.ts";

const CASCADE = /^ *CONSTRAINT .* FOREIGN KEY .* ON (DELETE|UPDATE) (CASCADE|SET NULL)/m;
const REPLICA =
  "the server is a replica that does not log what it replicates; set log_slave_updates, or connect to the primary";

/** Looks at the position as it is stored, since GTIDs that do not fit are left out. */
export function warnOfLostGtids(
  position: Position,
  { hasGtids }: Settings,
  { status }: SourceContext,
): void {
  const stored = POSITION_FORMAT.decode(POSITION_FORMAT.encode(position));
  status.report({
    kind: "warning",
    code: "database_setup",
    key: "gtids",
    text: hasGtids && stored?.gtids === undefined
      ? "the offset has no GTIDs, since the server has some with a tag or of too many servers; the source " +
        "follows the files of this server's binary log, and has to read all rows again after a failover"
      : undefined,
  });
}

export function explainHidden(
  { missingGrants }: Pick<Catalog, "missingGrants">,
): string | undefined {
  if (missingGrants.length === 0) return undefined;
  return "a table that the user may not read is left out without a word, also one that was " +
    `read before; run \`${missingGrants.join("; ")}\`, or name the tables in tables`;
}

/** Throws if the log cannot have the changes of a table. */
export function checkCatalog(
  { tables, sequences, missingGrants }: Catalog,
  { logsCascades, hidesReplicated }: Settings,
  { hasSchema, isFiltered }: LogEnd,
  { status, pipelineId }: SourceContext,
): void {
  const limit = STEP_LIMITS.changePositionBytes;
  if (!fitInPosition(tables.map(({ oid }) => oid))) {
    throw new PermanentError(
      `${tables.length} tables exceed the ${limit} bytes of a position; divide them among several pipelines`,
    );
  }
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
  status.report({
    kind: "warning",
    code: "changes_not_logged",
    key: "replica",
    text: hidesReplicated && REPLICA,
  });
  status.report({
    kind: "warning",
    code: "changes_not_logged",
    key: "filter",
    text: isFiltered
      ? "the binary log lacks `truncate`, `alter table` and the like from a session whose current database it " +
        "leaves out; remove binlog_do_db and binlog_ignore_db from the server's configuration, or run " +
        `\`reread ${pipelineId} TABLE\` after such a statement`
      : undefined,
  });
  const warn = (key: string, has: (table: Table) => boolean, text: (names: string) => string) => {
    const names = listNames(tables.filter(has));
    status.report({
      kind: "warning",
      code: "changes_not_logged",
      key,
      text: names === "" ? undefined : text(names),
    });
  };
  warn(
    "cascades",
    ({ facts }) => !logsCascades && CASCADE.test(facts.version),
    (names) =>
      `foreign keys of ${names} delete or change rows that the binary log does not show; run ` +
      `\`verify ${pipelineId} --repair\` after such changes, or use MySQL 9.6 without innodb_native_foreign_keys`,
  );
  status.report({
    kind: "warning",
    code: "input_left_out",
    key: "unseen",
    text: explainHidden({ missingGrants }),
  });
  const virtual = tables.flatMap(({ sqlName, facts }) =>
    facts.columns.filter((it) => it.isVirtual).map(({ name }) => ({
      sqlName: `${sqlName}.${name}`,
    }))
  );
  const absent = `records lack the virtual columns ${
    listNames(virtual)
  }; make them stored to copy them`;
  status.report({
    kind: "warning",
    code: "input_left_out",
    key: "virtual",
    text: virtual.length > 0 ? absent : undefined,
  });
  const unread = `the sequences ${
    listNames(sequences)
  } are not read; add them to exclude to hide this`;
  status.report({
    kind: "warning",
    code: "input_left_out",
    key: "sequences",
    text: sequences.length > 0 ? unread : undefined,
  });
}
