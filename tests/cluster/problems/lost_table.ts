// A pipeline `lossy`, whose sink reports a loss when its table has been dropped.

import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import type { ClusterNode } from "../../support/cluster.ts";
import { jobFolder } from "../../support/jobs.ts";
import { pipelineWhen, post } from "../webhooks.ts";

export type LostTable = AsyncDisposable & {
  readonly env: Readonly<Record<string, string>>;
  readonly spec: object;
  /** Resolves when the record that has shown the loss is delivered. Returns `last_record_at` from before it. */
  lose(node: ClusterNode): Promise<string | null>;
};

export async function openLostTable(): Promise<LostTable> {
  const folder = await jobFolder();
  const path = join(folder.path, "lossy.db");
  let count = 0;
  const send = async (node: ClusterNode): Promise<void> => {
    await post(node, ++count, { name: "lossy" });
    await pipelineWhen(node, "lossy", ({ ledger }) => ledger.delivered === count);
  };
  return {
    ...folder,
    env: { CONVEYOR_STEPS__PATHS: folder.path },
    spec: { source: { http: {} }, sink: { sqlite: { path, table: "t", create: true } } },
    async lose(node: ClusterNode): Promise<string | null> {
      await send(node);
      const before = await pipelineWhen(node, "lossy", (it) => it.last_record_at !== null);
      using database = new DatabaseSync(path, { timeout: 10_000 });
      database.exec("drop table t");
      await send(node);
      return before.last_record_at;
    },
  };
}
