/** Names the tables of a load, and gives each its result. */
import type { ProblemCode, Warning } from "../../base/mod.ts";
import { CatalogChanged } from "../../databases/changes/ports.ts";
import type { SkippedTable } from "../../databases/changes/selection.ts";
import { type SnapshotTable, subjectOf, type TableRules } from "../../databases/tables/snapshot.ts";
import type { TableOffer } from "../../databases/tables/table_source.ts";
import { findFailureKind, loadIdOf } from "../../steps/mod.ts";
import type { LoadReport, LoadResult } from "../report.ts";

export type TableResult = Omit<LoadResult, "name">;

/** The id of the entry of a copy that reads one table or query. */
export const ONLY_ID: string = loadIdOf("table", "");

export class TableResults {
  /** `ended` outlasts a lost connection. It has the ids of the tables with a result, and the names of skipped ones. */
  constructor(
    private readonly report: LoadReport,
    private readonly offer: TableOffer,
    private readonly rules: TableRules,
    private readonly ended: Set<string>,
  ) {}

  idOf({ name }: SnapshotTable): string {
    return this.rules.hasSeveralTables
      ? loadIdOf("table", JSON.stringify([name?.schema, name?.name]))
      : ONLY_ID;
  }

  nameOf({ name }: SnapshotTable): string {
    if (name === undefined) return "query";
    return this.rules.namesSchemas ? `${name.schema}.${name.name}` : name.name;
  }

  has(table: SnapshotTable): boolean {
    return this.ended.has(this.idOf(table));
  }

  end(table: SnapshotTable, result: TableResult, errors: readonly Warning[] = []): void {
    const { redact = String } = this.offer.context;
    const subject = redact(subjectOf(table));
    this.ended.add(this.idOf(table));
    for (const error of errors) {
      this.report.addError({ ...error, subject, text: `${subject}: ${redact(error.text)}` });
    }
    const reason = errors[0]?.text ?? result.reason;
    this.report.addResult({
      name: this.nameOf(table),
      ...result,
      ...reason && { reason: redact(reason) },
    });
  }

  fail(table: SnapshotTable, errors: readonly Warning[], counts: Partial<TableResult> = {}): void {
    this.end(table, { action: "failed", rows: 0, dead: 0, ...counts }, errors);
  }

  skip({ sqlName: name, problem }: SkippedTable): void {
    if (this.ended.has(name)) return;
    this.ended.add(name);
    this.report.addError({ code: "job_failed", text: problem });
    this.report.addResult({ name, action: "failed", reason: problem });
  }

  describe(error: unknown): Warning {
    const code = "job_failed";
    if (error instanceof CatalogChanged) {
      return { code, text: "it was altered or truncated during the run; run the copy again" };
    }
    const failure = this.offer.database.toError(error);
    return { code, text: failure.message, failureKind: findFailureKind(failure) };
  }

  warn(code: ProblemCode, text: string): void {
    this.offer.context.status.report({ kind: "warning", code, key: text, text });
  }

  note(text: string): void {
    this.offer.context.status.report({ kind: "note", text });
  }
}
