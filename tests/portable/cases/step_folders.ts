/** The drives and shares that the steps of a node may use. */
import assert from "node:assert/strict";
import { until } from "../../support/until.ts";
import type { Case } from "../case.ts";
import { Folder } from "../support/folder.ts";
import { apply, startNode } from "../support/node.ts";
import { formatRows, parseIds } from "../support/rows.ts";
import type { Workspace } from "../support/workspace.ts";

async function readOnlyIfListed(work: Workspace, parent: string | undefined): Promise<void> {
  await using other = await Folder.below(parent);
  other.write("in.jsonl", formatRows([{ id: 1 }]));
  const confined = await startNode(work, { dataDir: "node" });
  await apply(work, confined, {
    source: { file: other.path("in.jsonl") },
    sink: { file: "out.jsonl" },
  });
  await until("the refusal", async () => {
    const { stdout } = await work.run("describe", "pipeline", "rows", "--server", confined.grpc);
    return /is outside of the folders.*steps\.paths/s.exec(stdout)?.[0];
  });
  assert.deepEqual(work.lines("out.jsonl"), []);
  await confined.process.stop("SIGKILL");
  work.write("settings.yaml", JSON.stringify({ steps: { paths: [other.root] } }));
  await startNode(work, { dataDir: "node", flags: ["--config=settings.yaml"] });
  await until("the row", () => work.lines("out.jsonl")[0]);
  assert.deepEqual(parseIds(work.read("out.jsonl")), [1]);
}

export const STEP_FOLDER_CASES: readonly Case[] = [
  {
    name: "a node reads another drive only if steps.paths lists it",
    needs: "a second drive (--drive)",
    run: (work, { drive }) => readOnlyIfListed(work, drive),
  },
  {
    name: "a node reads a share only if steps.paths lists it",
    needs: "a share (--share)",
    run: (work, { share }) => readOnlyIfListed(work, share),
  },
];
