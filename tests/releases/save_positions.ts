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
import { withNodes } from "../support/cluster.ts";
import { decodeSaved, type SavedPosition } from "./released_positions.ts";

const COUNT = 12;
/** A client numbers these records, so they have only an offset. */
const PUSHED = ["pushed", "http"];

export function savePositions(program: Program, file: string, hasStreams: boolean): Promise<void> {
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
    const backup = join(cluster.dir, "cluster.backup");
    await retryCli(node, "backup", "save", backup);
    const { state } = await decodeBackup(readBackupFile(backup), backup);
    const saved = names.map((name): SavedPosition => {
      const [{ position } = {}] = getSourcePartitions(state, `${name}/source`).values();
      assert.ok(position, `${name} has no position`);
      const { source } = inputs.specs[name] as { source: { poll?: object } };
      const stored = {
        sequence: String(position.sequence),
        base64: position.bytes.toBase64(),
        options: source.poll,
      };
      return { name, ...stored, meaning: decodeSaved(stored) };
    });
    await Deno.writeTextFile(file, saved.map((it) => `${JSON.stringify(it)}\n`).join(""));
  });
}
