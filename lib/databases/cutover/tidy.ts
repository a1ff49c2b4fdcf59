/** Work around a cut-over that the application does not depend on, so a failure is only a note. */
import type { Move } from "./move.ts";
import type { TargetState } from "./plan/draft.ts";
import { quoteName } from "./plan/sql.ts";

export async function analyze(move: Move, copies: readonly TargetState[]): Promise<void> {
  if (copies.length === 0) return;
  move.report("analyzing the tables");
  // Several tables in one statement get a transaction each.
  const statement = `analyze ${copies.map(({ sqlName }) => sqlName).join(", ")}`;
  await move.destination.run(statement, move.signal).catch((error: Error) =>
    move.note(`cannot analyze the tables: ${error.message}; run \`analyze\` in the target`)
  );
}

/** Tools that compare a schema with its models would propose to remove the sink's comments and table. */
export async function removeMarks(move: Move, copies: readonly TargetState[]): Promise<void> {
  const { destination, pipelineId, signal } = move;
  const noteFailure = (what: string) => (error: Error) =>
    move.note(`cannot remove ${what}: ${error.message}`);
  for (const { sqlName, createdColumns } of copies.filter((it) => it.createdColumns.length > 0)) {
    const statements = createdColumns.map((it) =>
      `comment on column ${sqlName}.${quoteName(it)} is null`
    );
    await destination.run(statements.join("; "), signal)
      .catch(noteFailure(`the sink's comments on the columns of table ${sqlName}`));
  }
  await destination.removeNotes(pipelineId).catch(noteFailure("the rows of conveyor_tables"));
  await destination.journal.remove().catch(noteFailure("the rows of conveyor_cutover"));
}
