import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { COMMANDS } from "../../../../http/api/commands.ts";
import type { Pipeline } from "../../../../http/api/contract.ts";
import {
  describeDifferences,
  describeResult,
  type Verification,
} from "../../../../http/api/verification.ts";
import { call } from "../../api/client.ts";
import { Time } from "../../components/basics.tsx";
import type { Action } from "../../state/actions.ts";
import { now } from "../../state/clock.ts";
import { canChange } from "../../state/session.ts";
import { AskButton } from "./actions.tsx";

/** Compares and repairs the tables of a pipeline that reads the changes of a database. */
export function MirrorPanel({ pipeline }: { readonly pipeline: Pipeline }): JSX.Element | null {
  const { id, stages } = pipeline;
  const [result, setResult] = useState<Verification & { readonly at: number }>();
  const show = (verification: Verification) => setResult({ ...verification, at: now.peek() });
  if (!canChange.value || !stages.some(({ builtin }) => builtin.endsWith("_changes"))) return null;
  const differences = result?.tables.flatMap(describeDifferences) ?? [];
  const canRepair = result?.tables.some(({ differing, repaired }) => differing > repaired);
  return (
    <section class="panel" aria-labelledby="mirror">
      <header>
        <h2 id="mirror">Mirror</h2>
        <AskButton label="Verify…" class="push" action={verify(id, false, show)} />
        {canRepair && <AskButton label="Repair…" action={verify(id, true, show)} />}
        <AskButton label="Read a table again…" action={reread(id)} />
      </header>
      {result !== undefined && (
        <div class="body">
          <p class="muted">
            Compared at <Time at={result.at} precision="seconds" />
          </p>
          {result.tables.map((it) => (
            <p key={`${it.table} ${it.stage_id}`}>
              {it.table} in {it.stage_id}: {describeResult(it)}
            </p>
          ))}
          {differences.length > 0 && <pre>{differences.join("\n")}</pre>}
        </div>
      )}
    </section>
  );
}

function verify(id: string, repair: boolean, onResult: (result: Verification) => void): Action {
  const verb = repair ? "Repair" : "Verify";
  return {
    title: `${verb} ${id}?`,
    text: "All rows of the source and the sink are compared while changes flow." +
      (repair ? " Rows that differ are overwritten or deleted in the sink." : ""),
    button: `${verb} ${id}`,
    isRisk: repair,
    command: () => COMMANDS.verifyPipeline({ id, repair }),
    run: async () => {
      const result = await call("POST /api/pipelines/{id}/verify", { id, repair });
      onResult(result);
      return result.equal ? `The tables of ${id} are equal` : "";
    },
  };
}

function reread(id: string): Action {
  return {
    title: `Read a table of ${id} again?`,
    text:
      "Its rows are written again, and those that the source does not have are deleted in the sink.",
    button: "Read again",
    fields: [{ label: "Table", value: "", pattern: ".+" }],
    command: (table) => COMMANDS.rereadTable({ id, table: table || "TABLE" }),
    run: async (name) => {
      const { message } = await call("POST /api/pipelines/{id}/reread", { id, table: name });
      return message;
    },
  };
}
