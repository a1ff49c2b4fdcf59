/** The files that the program reads from itself. */
import assert from "node:assert/strict";
import type { Case } from "../case.ts";
import { startNode } from "../support/node.ts";

export const PACKAGING_CASES: readonly Case[] = [
  {
    name: "the program has its manual, its notices and its web page",
    async run(work) {
      assert.match((await work.run("help", "install")).stdout, /Installation/);
      assert.match((await work.run("licenses")).stdout, /^Deno \d+\.\d+\.\d+ \(MIT\)$/m);
      const { http } = await startNode(work, { dataDir: "node" });
      assert.match(await (await fetch(`http://${http}/`)).text(), /app\.js/);
      assert.match(await (await fetch(`http://${http}/manual/web`)).text(), /<h1 id="web-page">/);
    },
  },
];
