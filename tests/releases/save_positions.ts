// The positions that the sources of a release have committed on real servers, and what they mean.

import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { join } from "@std/path";
import { readBackupFile } from "../../lib/app/restore/mod.ts";
import { decodeBackup } from "../../lib/cluster/backup/mod.ts";
import { getSourcePartitions } from "../../lib/cluster/state/mod.ts";
import type { Program } from "../../scripts/program.ts";
import { manifestOf, startInputs } from "../cluster/growing_inputs.ts";
import { applyManifest, pipelineWhen, Receiver, retryCli } from "../cluster/webhooks.ts";
import { type TestCluster, withNodes } from "../support/cluster.ts";
import { decodeSaved, type SavedPosition } from "./released_positions.ts";

const COUNT = 12;
/** A client numbers these records, so they have only an offset. */
const PUSHED = ["pushed", "http"];

/** The trace is still open when the first line of the other stream is delivered. */
const OPEN_TRACE: readonly string[] = [
  "stderr F java.lang.IllegalStateException: no stock",
  "stdout F first",
  "stdout F second",
];

/** Starts a pipeline whose position lies within a stack trace. */
async function startMultiline(cluster: TestCluster, receiver: Receiver): Promise<void> {
  const path = join(cluster.dir, "container.log");
  await Deno.writeTextFile(path, OPEN_TRACE.map((it) => `2026-03-25T10:00:00Z ${it}\n`).join(""));
  const file = { path, format: "container", follow: true, multiline: { timeout: "1m" } };
  const specs = { multiline: { node: 1, source: { file } } };
  await applyManifest(cluster, manifestOf({ specs }, receiver));
  await pipelineWhen(cluster.node(1), "multiline", (it) => it.ledger.delivered > 0);
}

/** Whether the release has the sources `nats` and `redis`, and the option `multiline`. */
export type SourceFeatures = { readonly hasStreams: boolean; readonly hasMultiline: boolean };

export function savePositions(
  program: Program,
  file: string,
  { hasStreams, hasMultiline }: SourceFeatures,
): Promise<void> {
  return withNodes({ env: { CONVEYOR_STEPS__PATHS: tmpdir() } }, async (cluster) => {
    await using stack = new AsyncDisposableStack();
    const receiver = stack.use(new Receiver());
    receiver.status = 200;
    const inputs = await startInputs(stack, {
      folder: cluster.dir,
      count: COUNT,
      bad: [],
      hasStreams,
    });
    await Promise.all(cluster.nodes.map((node) => node.start({ program })));
    await applyManifest(cluster, manifestOf(inputs, receiver));
    const node = cluster.node(1);
    const names = Object.keys(inputs.specs).filter((name) => !PUSHED.includes(name));
    // The second part comes from the logs of the databases.
    for (const last of [COUNT / 2, COUNT]) {
      await inputs.growTo(last, node);
      for (const name of names) await pipelineWhen(node, name, (it) => it.ledger.delivered >= last);
    }
    if (hasMultiline) {
      await startMultiline(cluster, receiver);
      names.push("multiline");
    }
    const backup = join(cluster.dir, "cluster.backup");
    await retryCli(node, "backup", "save", backup);
    const { state } = await decodeBackup(readBackupFile(backup), backup);
    const saved = names.map((name): SavedPosition => {
      const [{ position } = {}] = getSourcePartitions(state, `${name}/source`).values();
      assert.ok(position, `${name} has no position`);
      const spec = inputs.specs[name] as { source: { poll?: object } } | undefined;
      const stored = {
        sequence: String(position.sequence),
        base64: position.bytes.toBase64(),
        options: spec?.source.poll,
      };
      return { name, ...stored, meaning: decodeSaved(stored) };
    });
    await Deno.writeTextFile(file, saved.map((it) => `${JSON.stringify(it)}\n`).join(""));
  });
}
