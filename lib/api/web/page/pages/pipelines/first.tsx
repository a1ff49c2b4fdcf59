import type { JSX } from "preact";
import { COMMANDS } from "../../../../http/api/commands.ts";
import { call } from "../../api/client.ts";
import { Command } from "../../components/basics.tsx";
import { CodeLines } from "../../components/code.tsx";
import { ClusterProblems } from "../../components/problems.tsx";
import { type Action, perform } from "../../state/actions.ts";
import { canChange } from "../../state/session.ts";
import { addressOf } from "../../state/address.ts";

/** Needs nothing but the node. */
export const FIRST_MANIFEST = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: first }
spec:
  source:
    generate:
      rate: 10
      template: { id: record.sequence_number, total: record.sequence_number * 7 % 100 }
  steps:
    - filter: record.json.id % 2 == 0
    - set: { gross: record.json.total * 1.19 }
  sink: { sqlite: { path: first.db, table: orders, create: true } }
`;

const APPLY: Action = {
  title: "Apply the first pipeline?",
  text: "It starts at once.",
  button: "Apply first",
  command: COMMANDS.applyManifest,
  run: async () => {
    const input = { manifest: FIRST_MANIFEST, versions: { first: 0 } };
    const { errors, pipelines, message } = await call("POST /api/manifests/apply", input);
    if (errors.length > 0 || pipelines.some(({ error }) => error !== "")) throw new Error(message);
    return message;
  },
};

const PROGRAM = "conveyor-etl-router";
const COMMAND_LINES = [
  ["Write a starter to a folder of your own", `${PROGRAM} init my-pipelines`],
  ["Apply it", `${PROGRAM} apply -f my-pipelines`],
  ["See its state", `${PROGRAM} describe pipeline first`],
] as const;

/** Shows the way to the first pipeline. */
export function FirstPipeline(): JSX.Element {
  return (
    <>
      <h1>No pipelines yet</h1>
      <ClusterProblems />
      <div class="split" style={{ "--cols": "7fr 5fr" }}>
        <section class="panel empty" aria-labelledby="start">
          <h2 id="start">Start with this one</h2>
          <p>
            It needs nothing installed: it makes ten records a second, drops every other one, adds
            VAT, and stores the rest in a SQLite file.
          </p>
          <CodeLines text={FIRST_MANIFEST} />
          {canChange.value && (
            <div class="row">
              <button type="button" class="btn main" onClick={() => void perform(APPLY)}>
                Apply this pipeline
              </button>
              <a class="btn" href={addressOf(["apply"])}>Edit it first</a>
            </div>
          )}
        </section>
        <section class="panel empty" aria-labelledby="terminal">
          <h2 id="terminal">Or from a terminal</h2>
          <dl class="fields">
            {COMMAND_LINES.map(([purpose, command]) => (
              <div key={command} class="field">
                <dt>{purpose}</dt>
                <dd>
                  <Command command={command} />
                </dd>
              </div>
            ))}
          </dl>
        </section>
      </div>
    </>
  );
}
