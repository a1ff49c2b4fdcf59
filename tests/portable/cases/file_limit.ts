/** More followed logs than a process may have open. A Mac starts with a soft limit of 256. */
import assert from "node:assert/strict";
import { until } from "../../support/until.ts";
import type { Case } from "../case.ts";
import { apply, register, startNode } from "../support/node.ts";
import { formatRows, parseIds } from "../support/rows.ts";
import type { Workspace } from "../support/workspace.ts";

const LOG_COUNT = 300;

async function followLogs(work: Workspace, prefix: readonly string[]): Promise<void> {
  const ids = Array.from({ length: LOG_COUNT }, (_, id) => id);
  for (const id of ids) work.write(`logs/${id}.jsonl`, formatRows([{ id }]));
  const node = await startNode(work, { dataDir: "node", prefix });
  await apply(work, node, {
    source: { file: { path: "logs/*.jsonl", follow: true } },
    sink: { file: "out.jsonl" },
  });
  const count = (): number => work.lines("out.jsonl").length;
  await until("a line of each log", () => count() >= LOG_COUNT || undefined, {
    progress: count,
    state: () => `${count()} have arrived`,
  });
  assert.deepEqual(parseIds(work.read("out.jsonl")), ids);
  await register(work, node, "vat-1");
}

function withLimit(flags: string): string[] {
  return ["sh", "-c", `ulimit ${flags} && exec "$@"`, "sh"];
}

export const FILE_LIMIT_CASES: readonly Case[] = [
  {
    name: "a node follows 300 logs on Windows, and still answers",
    needs: "Windows",
    run: (work) => followLogs(work, []),
  },
  {
    name: "a node follows 300 logs with a soft limit of 256 open files, and still answers",
    needs: "ulimit",
    run: (work) => followLogs(work, withLimit("-S -n 256")),
  },
  {
    name: "a node follows 300 logs with a hard limit of 256 open files, and still answers",
    needs: "ulimit",
    run: (work) => followLogs(work, withLimit("-n 256")),
  },
];
