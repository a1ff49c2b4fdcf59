// The dead letters of scheduled jobs on a real node, judged in the target.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import {
  type CommandResult,
  PROTOS,
  runProgram,
  withNode,
  withTempDir,
} from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

const TABLES = ["sale", "whole", "keyed"] as const;

function manifests(dir: string): string {
  const job = (name: string, source: unknown, sink: unknown, more: object = {}): string => {
    const spec = { source, sink, ...more };
    return JSON.stringify({ apiVersion: "conveyor.etl/v1", kind: "Job", metadata: { name }, spec });
  };
  const table = (table: string, more: object = {}): object => {
    return { sqlite: { path: `${dir}/shop.db`, table, ...more } };
  };
  const file = { file: `${dir}/sales.jsonl` };
  return [
    job("sale", file, table("sale")),
    job("report", { generate: { count: 1 } }, { stdout: {} }, { after: ["sale"] }),
    job("whole", file, table("whole", { replace: true })),
    job("keyed", file, table("keyed", { key: ["id"] })),
  ].join("\n---\n");
}

Deno.test("the commands of dead letters serve those of jobs", (test) =>
  withTempDir(async (dir) => {
    using db = new DatabaseSync(`${dir}/shop.db`, { timeout: 10_000 });
    for (const name of TABLES) {
      db.exec(`create table ${name} (id integer unique, amount integer check (amount > 0))`);
    }
    const rowsOf = (table: string): string[] =>
      db.prepare(`select * from ${table} order by id`).all().map((it) => `${it.id}:${it.amount}`);
    const sales = [5, -6, -7, -8].map((amount, i) => `${JSON.stringify({ id: i + 1, amount })}\n`);
    await Deno.writeTextFile(`${dir}/sales.jsonl`, sales.join(""));
    await Deno.writeTextFile(`${dir}/jobs.yaml`, manifests(dir));
    await withNode(async (node) => {
      const cli = (line: string, ...args: string[]): Promise<CommandResult> =>
        runProgram([...line.split(" "), ...args, "--server", node.address]);
      const statusOf = async (job_id: string) =>
        (await node.call(PROTOS.jobs.GetJob, { job_id })).status ?? assert.fail();
      const applied = await cli("apply -f", `${dir}/jobs.yaml`);
      assert.equal(applied.code, 0, applied.stdout + applied.stderr);
      for (const job_id of TABLES) await node.call(PROTOS.jobs.RunJob, { job_id });
      for (const id of TABLES) {
        await until(`${id} has ended`, async () =>
          (await statusOf(id)).last_run?.ended_at ?? undefined);
      }

      await test.step("a list without a name pages through all jobs", async () => {
        const ids: string[] = [];
        let after = "";
        do {
          const page = await node.call(PROTOS.admin.ListDeadRecords, { limit: 2, after });
          ids.push(...page.records.map((it) =>
            `${it.pipeline_id} ${it.record?.id?.sequence_number}`
          ));
          after = page.next;
        } while (after !== "");
        assert.deepEqual(
          ids,
          TABLES.toSorted().flatMap((id) =>
            [1, 2, 3].map((n) => `${id} ${n}`)
          ),
        );
        const { reasons } = await node.call(PROTOS.admin.ListDeadLetterReasons, {});
        assert.deepEqual(reasons.map((it) => Number(it.count)), [3, 3, 3]);
      });

      await test.step("a replay is refused where it would harm the target", async () => {
        const replay = (pipeline_id: string) =>
          node.call(PROTOS.admin.ReplayDeadRecords, { pipeline_id });
        await assert.rejects(replay("whole"), /replace or sync .* "run job whole"/);
        await assert.rejects(replay("keyed"), /can overwrite a newer row.* add --force/);
        assert.equal((await statusOf("keyed")).replays_waiting, 0);
      });

      await test.step("a record that fails again gets a new number, which no earlier mark names", async () => {
        const request = { pipeline_id: "sale", count_only: true };
        const { mark } = await node.call(PROTOS.admin.SearchDeadRecords, request);
        const { code, stdout, stderr } = await cli("dead replay sale sale/0/1");
        assert.deepEqual([code, stdout], [1, "1 record replayed, 1 failed again\n"], stderr);
        await assert.rejects(
          node.call(PROTOS.admin.DiscardMatchingDeadRecords, { pipeline_id: "sale", after: mark }),
          /3 dead letters were shown, 2 match now/,
        );
        const listed = (await cli("dead list sale")).stdout.match(/^sale\S+/gm);
        assert.deepEqual(listed, ["sale/0/2", "sale/0/3", "sale/0/4"]);
      });

      await test.step("a corrected replay delivers once, and releases the next job", async () => {
        const discarded = await cli("dead discard sale --where", "record.json.id == 4");
        assert.equal(discarded.stdout, "1 record discarded\n", discarded.stderr);
        assert.equal((await statusOf("report")).last_run, null);
        const { stdout: lines } = await cli("dead export sale");
        await Deno.writeTextFile(`${dir}/fixed.jsonl`, lines.replaceAll('"amount":-', '"amount":'));
        const { code, stdout, stderr } = await cli("dead replay --from", `${dir}/fixed.jsonl`);
        assert.deepEqual([code, stdout], [0, "2 records replayed\n"], stderr);
        assert.deepEqual(rowsOf("sale"), ["1:5", "2:6", "3:7"]);
        await until("report has run", async () => (await statusOf("report")).last_run ?? undefined);
        assert.equal((await statusOf("sale")).dead_letters, 0);
      });
    }, { env: { CONVEYOR_STEPS__PATHS: dir } });
  }));
