/** What a source says about its server and tables. */
import { STEP_LIMITS } from "../../../base/mod.ts";
import { listNames } from "../../../databases/changes/selection.ts";
import { DecisionError, PermanentError, type SourceContext } from "../../../steps/step.ts";
import type { Catalog } from "./catalog.ts";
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

/** Throws DecisionError if the log can lack a kind of changes that is not accepted. */
export function refuseUnlogged(
  { tables }: Pick<Catalog, "tables">,
  { logsCascades, hidesReplicated }: Pick<Settings, "logsCascades" | "hidesReplicated">,
  { isFiltered }: Pick<LogEnd, "isFiltered">,
  accepted: readonly string[] = [],
): void {
  const cascading = logsCascades ? [] : tables.filter(({ facts }) => CASCADE.test(facts.version));
  const problems = Object.entries({
    replication: hidesReplicated && REPLICA,
    statements: isFiltered &&
      "the binary log lacks `truncate`, `alter table` and the like from a session whose current database it " +
        "leaves out; remove binlog_do_db and binlog_ignore_db from the server's configuration",
    cascades: cascading.length > 0 &&
      `foreign keys of ${
          listNames(cascading)
        } delete or change rows that the binary log does not ` +
        "show; use MySQL 9.6 without innodb_native_foreign_keys",
  }).filter(([, text]) => text);
  const [, text] = problems.find(([kind]) => !accepted.includes(kind)) ?? [];
  if (text === undefined) return;
  const kinds = problems.map(([kind]) => kind).join(", ");
  throw new DecisionError(
    `${text}, or set \`acceptUnlogged: [${kinds}]\` and run \`verify --repair\` after such changes`,
  );
}

/** Throws if the log cannot have the changes of a table. */
export function checkCatalog(
  { tables, sequences, missingGrants }: Catalog,
  { hidesReplicated }: Settings,
  { hasSchema }: LogEnd,
  { status }: SourceContext,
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
