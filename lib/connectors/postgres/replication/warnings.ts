/** What a source says about its tables before it reads them. */
import { STEP_LIMITS } from "../../../base/mod.ts";
import { PermanentError, type StepContext } from "../../../steps/step.ts";
import type { Names } from "./names.ts";
import { fitInPosition, markBytesOf } from "./position.ts";
import type { Catalog } from "./publication.ts";
import type { ReaderOptions } from "./published_tables.ts";
import { checkVisible, type Table, whyWritesFail } from "./tables.ts";

export function warnOfCatalog(
  { tables, omitted }: Catalog,
  { publication }: Names,
  { oldValues }: ReaderOptions,
  { status, pipelineId }: StepContext,
): void {
  const warn = (key: string, has: (table: Table) => unknown, text: (names: string) => string) => {
    const names = tables.filter(has).map(({ sqlName }) => sqlName).join(", ");
    status.setWarning(key, names === "" ? undefined : text(names));
  };
  warn(
    "keys",
    ({ key }) => key.length === 0,
    (names) =>
      `no primary key in ${names}: after a crash, a sink can have rows twice; then run ` +
      `\`reread ${pipelineId} TABLE\``,
  );
  warn(
    "old values",
    ({ isIdentityFull }) => oldValues && !isIdentityFull,
    (names) =>
      `updates of ${names} have no old values; run \`alter table … replica identity full\``,
  );
  const oids = new Set(tables.map(({ oid }) => oid));
  const heirs = tables.flatMap((it) => it.heirs.filter(({ oid }) => !oids.has(oid)));
  warn(
    "heirs",
    (table) => table.heirs.some((it) => heirs.includes(it)),
    (names) =>
      `${heirs.map(({ name }) => name).join(", ")} inherit from ${names}, but their rows are not ` +
      "read; add them to tables",
  );
  const isRefusing = ["update", "delete"].some((it) => !omitted.includes(it));
  const unnamed = tables.find((it) => it.membership !== "" && whyWritesFail(it));
  const refuses = unnamed && `${whyWritesFail(unnamed)}, or remove it from the publication`;
  status.setWarning("identity", isRefusing ? refuses : undefined);
  const omits = `publication ${publication} leaves out ${omitted.join(", ")}`;
  status.setWarning("omitted", omitted.length > 0 ? omits : undefined);
  const unmarked =
    `with ${tables.length} tables, a migration is missed if it runs while the source ` +
    `is stopped; then run \`verify ${pipelineId} --repair\`, or divide them among several pipelines`;
  status.setWarning("marks", markBytesOf([...oids]) === 0 ? unmarked : undefined);
}

/** `unread`: the tables whose rows are to be read. */
export function checkTables({ tables }: Catalog, unread: readonly Table[]): void {
  if (!fitInPosition(tables.map(({ oid }) => oid))) {
    throw new PermanentError(
      `${tables.length} tables exceed the ${STEP_LIMITS.positionBytes} bytes of a position; ` +
        "divide them among several pipelines",
    );
  }
  unread.forEach(checkVisible);
  const denied = unread.find(({ isReadable }) => !isReadable);
  if (denied === undefined) return;
  throw new PermanentError(
    `the role may not read table ${denied.sqlName}; run \`grant select on ${denied.sqlName} to ` +
      `${denied.role}\``,
  );
}
