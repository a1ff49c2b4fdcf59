/** Compares what a database holds before the commit of `replace` with what the job has written. */
import type { Message } from "../../../base/mod.ts";
import { PermanentError, type StepStatus } from "../../../steps/step.ts";
import type { SqlOptions } from "../options.ts";

type Options = Pick<SqlOptions, "key" | "trustTriggers">;

/** A database reports its findings here. Each method that takes one throws PermanentError, unless the sink has `trustTriggers`. */
export class ReplaceProof {
  /** Records by the normalized name of their table. */
  readonly #writtenCounts = new Map<string, number>();
  /** Normalized names of the tables for which the database has skipped a write. */
  readonly #skipping = new Set<string>();

  constructor(
    private readonly options: Options,
    private readonly normalize: (name: string) => string,
    private readonly status: StepStatus,
  ) {}

  /** Call once the write has succeeded. */
  noteWritten(table: string, count: number): void {
    const name = this.normalize(table);
    this.#writtenCounts.set(name, (this.#writtenCounts.get(name) ?? 0) + count);
  }

  noteSkipped(table: string): void {
    this.#skipping.add(this.normalize(table));
  }

  /** The table has rows right after its `delete`. */
  onRowsKept(table: string): void {
    const problem =
      `table ${table} still has rows after they were deleted, because of a trigger or rule`;
    this.#refuse(problem, "disable that for the job");
  }

  /** `rowCount`: the rows of the first table, which include those of the others, such as its partitions. */
  onCounted(tables: readonly string[], rowCount: number): void {
    const names = tables.map(this.normalize);
    const writtenCount = names.reduce((sum, name) => sum + (this.#writtenCounts.get(name) ?? 0), 0);
    // Records with the same key share a row, and only the database knows which keys are equal.
    const mayMerge = this.options.key.length > 0 && !names.some((it) => this.#skipping.has(it));
    const isMerged = mayMerge && rowCount > 0 && rowCount < writtenCount;
    if (rowCount === writtenCount || isMerged) return;
    const cause = rowCount > writtenCount
      ? "a trigger or rule has added rows"
      : "a trigger, rule, conflict clause or the condition of a view has left rows out";
    this.#refuse(
      `table ${tables[0]} has ${rowCount} rows after ${writtenCount} were written: ${cause}`,
      "disable that for the job",
    );
  }

  /** `table` is not replaced. It is undefined if the database does not name it. */
  onRowsLost(table: string | undefined): void {
    const subject = table === undefined ? "another table" : `table ${table}`;
    this.#refuse(
      `a trigger or rule deletes rows of ${subject}, which the job does not replace`,
      "disable that for the job",
    );
  }

  /** The table has lost rows outside the condition of `replaceWhere`. */
  onOtherRowsLost(table: string): void {
    this.#refuse(
      `a trigger or foreign key deletes rows of table ${table} that do not match replaceWhere`,
      "disable that for the job",
    );
  }

  /** The role cannot find out what triggers or rules have done. */
  onUnknown(problem: string, remedy: string): void {
    this.#refuse(problem, remedy);
  }

  /** A harm cannot be ruled out, but most tables that are like this one are safe to replace. */
  onDoubt(text: string): void {
    this.status.report({ kind: "warning", code: "check_unavailable", key: text, text });
  }

  #refuse(problem: string, remedy: string): void {
    if (this.options.trustTriggers) return;
    const message: Message = {
      text: `nothing is replaced: ${problem}; ${remedy}, or set trustTriggers: true to accept it`,
      options: [["trustTriggers", "true"]],
    };
    // The end of a job passes on only the text of an error.
    this.status.report({ kind: "error", ...message });
    throw new PermanentError(message);
  }
}

export function lacksParent(table: string, constraint: string, value: string): PermanentError {
  return new PermanentError(
    `nothing is replaced: a row of table ${table} refers to ${value}, which its foreign key ${constraint} ` +
      "does not find; correct the row, or copy the other table too",
  );
}

/** Emptying `table` would break or delete rows that the job does not replace. */
export function referredTo(table: string, referrer: string): PermanentError {
  return new PermanentError({
    cause: "target_is_referred",
    text:
      `table ${table} cannot be replaced, since table ${referrer} has rows and a foreign key to it; ` +
      "replace both in one job, or update its rows by key",
  });
}
