/** Paths with the separator of the system, which is a backslash on Windows. All systems expect the same. */
import assert from "node:assert/strict";
import { join, sep } from "node:path";
import type { Case } from "../case.ts";
import { formatRows, parseIds, parseRows } from "../support/rows.ts";

const ROWS = [{ id: 1, country: "DE" }, { id: 2, country: "FR" }];

export const SEPARATOR_CASES: readonly Case[] = [
  {
    name: "partitions are read as columns",
    async run(work) {
      work.write("lake/country=DE/part.csv", "id\n1\n");
      work.write("lake/country=FR/part.csv", "id\n2\n");
      for (const pattern of new Set(["lake/**/*.csv", join("lake", "**", "*.csv")])) {
        const { stdout } = await work.run("copy", pattern, "-", "--read", "partitions=true");
        assert.deepEqual(parseRows(stdout), ROWS, pattern);
      }
    },
  },
  {
    name: "partitions are written before the name of the file, for relative and absolute paths",
    async run(work) {
      work.write("orders.jsonl", formatRows(ROWS));
      const targets = { near: join("near", "o.parquet"), far: work.path("far/o.parquet") };
      for (const [folder, target] of Object.entries(targets)) {
        await work.run("copy", "orders.jsonl", target, "--write", "partitionBy=[country]");
        const expected = ROWS.map(({ country }) => `${folder}/country=${country}/o.parquet`);
        assert.deepEqual(work.list(folder), expected);
      }
      const pattern = work.path("far/**/*.parquet");
      const { stdout } = await work.run("copy", pattern, "-", "--read", "partitions=true");
      assert.deepEqual(parseRows(stdout), ROWS);
    },
  },
  {
    name: "exclude leaves out a subfolder",
    async run(work) {
      work.write("in/a.jsonl", formatRows([{ id: 1 }]));
      work.write("in/sub/b.jsonl", formatRows([{ id: 2 }]));
      work.write("in/other/c.jsonl", formatRows([{ id: 3 }]));
      const file = { path: join("in", "**", "*.jsonl"), exclude: [join("in", "sub", "*")] };
      const spec = { source: { file }, sink: { file: "out.jsonl" } };
      await work.run("once", "-f", work.writePipeline("load", spec));
      assert.deepEqual(parseIds(work.read("out.jsonl")), [1, 3]);
    },
  },
  {
    name: "the files of a Delta table are refused",
    async run(work) {
      work.write("orders.jsonl", formatRows(ROWS));
      await work.run("copy", "orders.jsonl", "lake/orders/part-0.parquet");
      work.write("lake/orders/_delta_log/00000000000000000000.json", "{}\n");
      const args = ["copy", join("lake", "orders", "*.parquet"), "-"];
      const refused = await work.attempt(...args);
      assert.deepEqual([refused.code, refused.stdout], [1, ""]);
      assert.match(refused.stderr, /orders.* is a table of Delta Lake/);
      const { stdout } = await work.run(...args, "--read", "ignoreTableLog=true");
      assert.deepEqual(parseRows(stdout), ROWS);
    },
  },
  {
    name: "a target that ends with a separator is a folder",
    async run(work) {
      work.write("orders.jsonl", formatRows(ROWS));
      await work.run("copy", "orders.jsonl", "shop.db");
      await work.run("copy", "shop.db", `out${sep}`, "--write", "format=jsonl");
      assert.deepEqual(work.list("out"), ["out/orders.jsonl"]);
      assert.deepEqual(parseRows(work.read("out/orders.jsonl")), ROWS);
    },
  },
];
