/** What a source says about its tables before it reads them. */
import { STEP_LIMITS } from "../../../base/mod.ts";
import { listNames } from "../../../databases/changes/selection.ts";
import { PermanentError, type SourceContext } from "../../../steps/step.ts";
import type { Names } from "./names.ts";
import { fitInPosition, markBytesOf } from "./position.ts";
import type { Catalog } from "./catalog.ts";
import type { ReaderOptions } from "./published_tables.ts";
import { type Table, whyWritesFail } from "./tables.ts";

export function warnOfCatalog(
  { tables, skipped, omitted, isOwned }: Catalog,
  { publication, ownsPublication }: Names,
  { oldValues }: ReaderOptions,
  { status, pipelineId }: SourceContext,
): void {
  const warn = (key: string, has: (table: Table) => unknown, text: (names: string) => string) => {
    const names = listNames(tables.filter(has));
    status.report({
      kind: "warning",
      code: "input_left_out",
      key,
      text: names === "" ? undefined : text(names),
    });
  };
  warn(
    "old values",
    ({ isIdentityFull }) => oldValues && !isIdentityFull,
    (names) =>
      `updates of ${names} have no old values; run \`alter table … replica identity full\``,
  );
  const oids = new Set(tables.map(({ oid }) => oid));
  const unread = tables.flatMap((it) => it.childTables.filter(({ oid }) => !oids.has(oid)))
    .filter(({ name }) => !skipped.some(({ sqlName }) => `.${sqlName}`.endsWith(`.${name}`)));
  warn(
    "child tables",
    (table) => table.childTables.some((it) => unread.includes(it)),
    (names) =>
      `${
        unread.map(({ name }) => name).join(", ")
      } inherit from ${names}, but their rows are not ` +
      "read; add them to tables",
  );
  const generated = tables.flatMap(({ sqlName, generated, columns }) =>
    generated.filter((name) => !columns.some((it) => it.name === name))
      .map((name) => ({ sqlName: `${sqlName}.${name}` }))
  );
  const absent = `records lack the generated columns ${
    listNames(generated)
  }, which are not published`;
  status.report({
    kind: "warning",
    code: "input_left_out",
    key: "generated",
    text: generated.length > 0 ? absent : undefined,
  });
  const foreign =
    `the role does not own publication ${publication}, so the source cannot remove a ` +
    "table that loses its key, whose updates then fail; as a superuser, run " +
    `\`alter publication ${publication} owner to ${tables[0]?.role ?? "ROLE"}\``;
  status.report({
    kind: "warning",
    code: "database_setup",
    key: "owner",
    text: ownsPublication && isOwned === false ? foreign : undefined,
  });
  const isRefusing = ["update", "delete"].some((it) => !omitted.includes(it));
  const unnamed = tables.find((it) => it.membership !== "" && whyWritesFail(it));
  const refuses = unnamed && `${whyWritesFail(unnamed)}, or remove it from the publication`;
  status.report({
    kind: "warning",
    code: "rows_refused",
    key: "identity",
    text: isRefusing ? refuses : undefined,
  });
  const omits = `publication ${publication} leaves out ${omitted.join(", ")}`;
  status.report({
    kind: "warning",
    code: "input_left_out",
    key: "omitted",
    text: omitted.length > 0 ? omits : undefined,
  });
  const unmarked =
    `with ${tables.length} tables, a migration is missed if it runs while the source ` +
    `is stopped; then run \`verify ${pipelineId} --repair\`, or divide them among several pipelines`;
  const markBytes = markBytesOf([...oids]);
  status.report({
    kind: "warning",
    code: "database_setup",
    key: "marks",
    text: markBytes === 0 ? unmarked : undefined,
  });
}

export function checkTableCount({ tables }: Catalog): void {
  const limit = STEP_LIMITS.changePositionBytes;
  if (fitInPosition(tables.map(({ oid }) => oid))) return;
  throw new PermanentError(
    `${tables.length} tables exceed the ${limit} bytes of a position; divide them among several pipelines`,
  );
}
