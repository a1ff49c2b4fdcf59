/** Other drives and network shares of Windows. */
import assert from "node:assert/strict";
import type { Case } from "../case.ts";
import { Folder } from "../support/folder.ts";
import { parseIds } from "../support/rows.ts";
import type { Workspace } from "../support/workspace.ts";

async function copyBothWays(work: Workspace, parent: string | undefined): Promise<void> {
  await using other = await Folder.below(parent);
  other.write("orders.csv", "id\n1\n2\n");
  await work.run("copy", other.path("orders.csv"), "shop.db");
  assert.deepEqual(work.selectIds("shop.db", "orders"), [1, 2]);
  await work.run("copy", "shop.db", other.path("out/orders.jsonl"), "--table", "orders");
  assert.deepEqual(parseIds(other.read("out/orders.jsonl")), [1, 2]);
}

async function copyPattern(work: Workspace, parent: string | undefined): Promise<void> {
  await using other = await Folder.below(parent);
  other.write("a.csv", "id\n1\n");
  other.write("b.csv", "id\n2\n");
  other.write("c.txt", "id\n3\n");
  await work.run("copy", other.path("*.csv"), "shop.db", "--into", "orders");
  assert.deepEqual(work.selectIds("shop.db", "orders"), [1, 2]);
}

export const DRIVE_CASES: readonly Case[] = [
  {
    name: "copy reads and writes another drive",
    needs: "a second drive (--drive)",
    run: (work, { drive }) => copyBothWays(work, drive),
  },
  {
    name: "copy reads a pattern on another drive",
    needs: "a second drive (--drive)",
    run: (work, { drive }) => copyPattern(work, drive),
  },
  {
    name: "copy reads and writes a share",
    needs: "a share (--share)",
    run: (work, { share }) => copyBothWays(work, share),
  },
  {
    name: "copy reads a pattern on a share",
    needs: "a share (--share)",
    run: (work, { share }) => copyPattern(work, share),
  },
];
