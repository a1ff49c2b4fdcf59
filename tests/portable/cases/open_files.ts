/** Changes of a file that is open, which Windows restricts. */
import assert from "node:assert/strict";
import { until } from "../../support/until.ts";
import type { Case } from "../case.ts";
import { holdOpen } from "../support/held_file.ts";
import { apply, startNode } from "../support/node.ts";
import { formatRows } from "../support/rows.ts";

export const OPEN_FILE_CASES: readonly Case[] = [
  {
    name: "an append removes a last line that a crash has cut",
    async run(work) {
      work.write("in.jsonl", formatRows([{ id: 2 }]));
      work.write("out.jsonl", '{"id":1}\n{"id":');
      await work.run("copy", "in.jsonl", "out.jsonl", "--append");
      assert.equal(work.read("out.jsonl"), formatRows([{ id: 1 }, { id: 2 }]));
    },
  },
  {
    name: "a file that Excel holds open is kept, and the error says why",
    needs: "Windows",
    async run(work) {
      work.write("in.csv", "id\n2\n");
      work.write("out/report.csv", "id\n1\n");
      const replace = ["copy", "in.csv", "out/report.csv", "--replace"];
      {
        using _excel = holdOpen(work.path("out/report.csv"));
        const { code, stderr } = await work.attempt(...replace);
        assert.equal(code, 1);
        assert.match(stderr, /report\.csv.*another program|another program.*report\.csv/);
      }
      assert.deepEqual(work.lines("out/report.csv"), ["id", "1"]);
      await work.run(...replace);
      assert.deepEqual(work.lines("out/report.csv"), ["id", "2"]);
      assert.deepEqual(work.list("out"), ["out/report.csv"]);
    },
  },
  {
    name: "no partition is replaced while a reader has one of them open",
    needs: "Windows",
    async run(work) {
      const replace = ["copy", "in.csv", "lake/p.csv", "--write", "partitionBy=[k]", "--replace"];
      work.write("in.csv", "id,k\n1,a\n2,b\n");
      await work.run(...replace);
      work.write("in.csv", "id,k\n3,a\n4,b\n");
      using _reader = holdOpen(work.path("lake/k=b/p.csv"), "reader");
      const { stdout, stderr } = await work.attempt(...replace);
      assert.match(stderr, /k=b.*another program/);
      assert.match(stdout, / 0 delivered/);
      assert.deepEqual(work.list("lake").map((it) => work.lines(it)[1]), ["1", "2"]);
    },
  },
  {
    name: "a replay does not start while a reader has its file open",
    needs: "Windows",
    async run(work) {
      work.write("in.jsonl", formatRows([{ id: 1 }]));
      const once = (steps: readonly object[]): string[] => {
        const spec = { source: { file: "in.jsonl" }, steps, sink: { file: "out.jsonl" } };
        return ["once", "-f", work.writePipeline("job", spec), "--rejects", "dead.jsonl"];
      };
      await work.attempt(...once([{ id: "add", set: { n: "record.json.missing + 1" } }]));
      const replay = [...once([{ id: "add", set: { n: "2" } }]), "--replay"];
      {
        using _reader = holdOpen(work.path("dead.jsonl"), "reader");
        assert.match((await work.attempt(...replay)).stderr, /dead\.jsonl: another program/);
      }
      await work.run(...replay);
      assert.equal(work.read("out.jsonl"), formatRows([{ id: 1, n: 2 }]));
    },
  },
  {
    name: "a new field becomes a column of the CSV file that a node is writing",
    async run(work) {
      work.write("in.jsonl", formatRows([{ id: 1 }]));
      await apply(work, await startNode(work, { dataDir: "node" }), {
        source: { file: { path: "in.jsonl", follow: true } },
        sink: { file: { path: "out.csv", format: "csv" } },
      });
      const awaitLines = (count: number): Promise<string[]> =>
        until(`${count} lines`, () => {
          const lines = work.lines("out.csv");
          return lines.length < count ? undefined : lines;
        });
      await awaitLines(2);
      work.append("in.jsonl", formatRows([{ id: 2, city: "Bonn" }]));
      assert.deepEqual(await awaitLines(3), ["id,city", "1,", "2,Bonn"]);
    },
  },
];
