import assert from "node:assert/strict";
import { jobFolder, once, read } from "../support/jobs.ts";

/** The clocks of Berlin show this time twice. */
const RECORD = '{"at":"2026-10-25 02:30"}\n';
const HOUR = "parseTime(record.json.at, '%Y-%m-%d %H:%M', 'Europe/Berlin').getHours()";

const manifest = (rest: string) =>
  `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: job }
spec:
  source: { id: in, file: { path: in.jsonl } }
${rest}
`;

/** The place of the expression, the rest of the manifest, and the stage of the warning. */
const CASES = [
  [
    "a transform",
    `  steps: [{ id: keep, filter: "${HOUR} == 0" }]\n  sink: { id: out, file: { path: 0.jsonl } }`,
    "keep",
  ],
  ["a template", `  sink: { id: out, file: { path: "\${${HOUR}}.jsonl" } }`, "out"],
  ["a condition", `  sinks: [{ id: out, when: "${HOUR} == 0", file: { path: 0.jsonl } }]`, "out"],
] as const;

for (const [place, rest, stage] of CASES) {
  Deno.test(`a job prints the warning about an ambiguous time in ${place} once`, async () => {
    await using folder = await jobFolder({
      "job.yaml": manifest(rest),
      "in.jsonl": RECORD + RECORD,
    });
    const { code, err } = await once(folder.path);
    assert.equal(code, 0, err);
    assert.equal(await read(folder.path, "0.jsonl"), RECORD + RECORD);
    assert.deepEqual(err.match(/^warning: \S+(?=: .* twice)/gm), [`warning: job/${stage}`], err);
  });
}
