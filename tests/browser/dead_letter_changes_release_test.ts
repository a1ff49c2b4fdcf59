// A replay or discard changes the dead letters that were shown, and the page reports the answer of the node.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import type { Page } from "playwright-core";
import { runProgram } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import { openPage, testInBrowser } from "./browser.ts";
import { FailingPipeline, orders, PRICED } from "./dead_letter_pipelines.ts";
import { type JobNode, press, readColumn, withJobNode } from "./job_node.ts";

type Case = (page: Page, pipeline: FailingPipeline, node: JobNode) => Promise<void>;

const ids = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, i) => first + i);

const CASES: Readonly<Record<string, Case>> = {
  async "records that fail after the question are kept"(page, pipeline) {
    await pipeline.apply();
    await pipeline.fail(orders(1, 59), 59);
    await page.goto(pipeline.url);
    await press(page, "Discard 59…");
    await page.getByRole("heading", { name: /^Discard 59 dead letters/ }).waitFor();
    await pipeline.fail(orders(60, 40), 99);
    await page.getByRole("button", { name: "Discard 59 records" }).dblclick();
    await page.getByText("59 records discarded").waitFor();
    assert.deepEqual(await pipeline.deadIds(), ids(60, 40));
  },

  async "nothing is done if some have left and as many have come"(page, pipeline, { call }) {
    await pipeline.apply();
    await pipeline.fail([...orders(1, 3, { units: 1 }), ...orders(4, 2, { net: 1 })], 5);
    await page.goto(`${pipeline.url}&where=units`);
    await press(page, "Replay 3…");
    await page.getByRole("dialog").waitFor();
    const [first] = await pipeline.letters();
    await call("POST /api/dead-letters/discard", { pipeline_id: pipeline.name, ids: [first!.id] });
    await pipeline.fail(orders(6, 1, { units: 1 }), 5);
    const before = await pipeline.letters();
    await press(page, "Replay 3 records");
    await page.getByText("3 dead letters were shown, 2 match now").waitFor();
    assert.deepEqual(await pipeline.letters(), before);
  },

  async "the command of the question has the same guard"(page, pipeline, { node }) {
    await pipeline.apply();
    await pipeline.fail([...orders(1, 7, { units: 1 }), ...orders(8, 5, { net: 1 })], 12);
    await page.goto(pipeline.url);
    const [reason = ""] = await page.getByRole("combobox", { name: "Reason" })
      .selectOption({ index: 2 });
    assert.match(reason, /has no "units"/);
    await press(page, "Discard 5…");
    const command = await page.getByRole("dialog").locator("code").innerText();
    await pipeline.fail(orders(13, 2, { net: 1 }), 14);
    const args = [...command.split(" ").slice(1, 6), reason, "--server", node.address];
    assert.equal((await runProgram(args)).stdout, "5 records discarded\n");
    assert.match((await runProgram(args)).stderr, /5 dead letters were shown, 0 match now/);
    assert.deepEqual(await pipeline.deadIds(), [...ids(1, 7), 13, 14]);
  },

  async "a replay reports what failed again, as the command does"(page, pipeline, { node }) {
    await pipeline.apply();
    await pipeline.fail(orders(1, 25), 25);
    const { stdout } = await runProgram([
      "dead",
      "replay",
      pipeline.name,
      "--server",
      node.address,
    ]);
    assert.equal(stdout, "25 records replayed, 25 failed again\n");
    await pipeline.fail([], 25);
    await page.goto(pipeline.url);
    await press(page, "Replay 25…");
    await press(page, "Replay 25 records");
    await page.getByText(stdout.trim()).waitFor();
  },

  async "a correction holds back the replay of all, and is sent once"(page, pipeline) {
    await pipeline.apply();
    await pipeline.fail(orders(1, 2), 2);
    const [, second] = await pipeline.letters();
    await page.goto(pipeline.url);
    const editor = page.getByRole("textbox", { name: /Payload/ });
    await editor.fill('{"id":1,"net":3}');
    await page.getByText("Replay or drop your correction").waitFor();
    assert.ok(await page.getByRole("button", { name: "Replay 2…" }).isDisabled());
    await press(page, "Replay corrected");
    await page.getByText("1 record replayed, 1 failed again").waitFor();
    await page.getByRole("status").filter({ hasText: 'has no "units"' }).waitFor();
    assert.deepEqual(JSON.parse(await editor.inputValue()), { id: 1, net: 3 });
    await editor.fill('{"id":1,"net":3,"units":2}');
    await page.getByRole("button", { name: "Replay corrected" }).dblclick({ delay: 150 });
    await page.getByText("1 record replayed", { exact: true }).waitFor();
    await page.getByRole("link", { name: "Open the oldest" }).waitFor();
    assert.equal(await pipeline.written(), '{"id":1,"net":3,"units":2,"price":6}\n');
    assert.deepEqual(await pipeline.letters(), [second]);
  },

  async "a dead letter that another tab has changed is not discarded"(page, pipeline, { call }) {
    await pipeline.apply();
    await pipeline.fail(orders(1, 1), 1);
    const [{ id, pipeline_id } = assert.fail()] = await pipeline.letters();
    const changes = [
      ['{"id":1,"net":3}', 1, "has failed again"],
      ['{"id":1,"net":3,"units":2}', 0, "was replayed or discarded meanwhile"],
    ] as const;
    for (const [value, left, refusal] of changes) {
      await page.goto(pipeline.url);
      await page.getByRole("textbox", { name: /Payload/ }).fill('{"typed":1}');
      await press(page, "Discard…");
      const corrected = [{ id, payload: { encoding: "text", value } } as const];
      await call("POST /api/dead-letters/replay", { pipeline_id, corrected });
      await pipeline.fail([], left);
      await press(page, "Discard 1 record");
      await page.getByRole("dialog").getByText(refusal).waitFor();
      assert.equal((await pipeline.letters()).length, left);
      await page.keyboard.press("Escape");
    }
    await page.getByRole("heading", { name: "Your correction was not replayed" }).waitFor();
    await page.getByText('{"typed":1}').waitFor();
    await press(page, "Drop the correction…");
  },

  async "the command of one dead letter spares it after a new failure"(page, pipeline, { node }) {
    await pipeline.apply();
    await pipeline.fail(orders(1, 1), 1);
    await page.goto(pipeline.url);
    await press(page, "Discard…");
    const [, ...args] = (await page.getByRole("dialog").locator("code").innerText()).split(" ");
    await runProgram(["dead", "replay", pipeline.name, "--server", node.address]);
    await pipeline.fail([], 1);
    const { stderr } = await runProgram([...args, "--server", node.address]);
    assert.match(stderr, /was replayed meanwhile, and has failed again/);
    assert.deepEqual(await pipeline.deadIds(), [1]);
  },

  async "the late answer to a closed question is reported"(page, pipeline) {
    await pipeline.apply();
    await pipeline.fail(orders(1, 3), 3);
    await page.goto(pipeline.url);
    const released = Promise.withResolvers<void>();
    await page.route("**/api/dead-letters/discard*", async (route) => {
      await released.promise;
      await route.continue();
    }, { times: 1 });
    await press(page, "Discard 3…");
    await press(page, "Discard 3 records");
    await page.keyboard.press("Escape");
    await pipeline.fail(orders(4, 2), 5);
    released.resolve();
    await page.getByText("3 records discarded").waitFor();
    assert.deepEqual(await pipeline.deadIds(), [4, 5]);
  },

  async "a replay into a sink with a key asks first"(page, pipeline, { dir }) {
    const path = `${dir}/keyed.db`;
    {
      using db = new DatabaseSync(path);
      db.exec("create table sale (id integer primary key, net integer check (net > 0))");
    }
    await pipeline.apply(`sink: { sqlite: { path: ${path}, table: sale, key: [id] } }`);
    await pipeline.fail([{ id: 1, net: -1 }], 1);
    await pipeline.append([{ id: 1, net: 9 }]);
    await until("the newer row is written", () => readColumn(path, "select net from sale")[0]);
    await page.goto(pipeline.url);
    await press(page, "Replay 1…");
    await press(page, "Replay 1 record");
    await page.getByRole("dialog").getByText("can overwrite a newer row").waitFor();
    await press(page, "Cancel");
    await page.getByRole("textbox", { name: /Payload/ }).fill('{"id":1,"net":5}');
    await press(page, "Replay corrected");
    await page.getByRole("dialog").getByText("can overwrite a newer row").waitFor();
    assert.deepEqual(readColumn(path, "select net from sale"), [9]);
    await press(page, "Replay with --force");
    await page.getByText("1 record replayed", { exact: true }).waitFor();
    assert.deepEqual(readColumn(path, "select net from sale"), [5]);
  },

  async "a replay into a paused pipeline does not claim a delivery"(page, pipeline, { call }) {
    await pipeline.apply();
    await pipeline.fail(orders(1, 2), 2);
    await call("POST /api/pipelines/{id}/pause", { id: pipeline.name });
    await page.goto(pipeline.url);
    await press(page, "Replay 2…");
    await press(page, "Replay 2 records");
    await page.getByText(/2 records waiting for .*paused/).waitFor();
  },

  async "a row of CSV is corrected as a row"(page, pipeline, { call, dir, node }) {
    const { name } = pipeline;
    await Deno.writeTextFile(
      `${dir}/a.csv`,
      "id,n,name\n1,2,Ada\n2,3,Smith, John\n5,6,Bo\n3,4,Doe, Jane\n7,8,Cy\n",
    );
    const manifest = `apiVersion: conveyor.etl/v1\nkind: Pipeline\nmetadata: { name: ${name} }\n` +
      `spec: { source: { file: ${dir}/a.csv }, sink: { file: { path: ${dir}/${name}.out, format: jsonl } } }`;
    await call("POST /api/manifests/apply", { manifest });
    await pipeline.fail([], 2);
    await page.goto(pipeline.url);
    const editor = page.getByRole("textbox", { name: /Payload/ });
    await editor.fill("2,3,Smith,, John");
    await press(page, "Replay corrected");
    await page.getByRole("status").filter({ hasText: "5 values; its columns are id, n, name" })
      .waitFor();
    await editor.fill('2,3,"Smith, John"');
    await press(page, "Replay corrected");
    await page.getByText("1 record replayed", { exact: true }).waitFor();
    const dead = (...args: string[]) => runProgram(["dead", ...args, "--server", node.address]);
    const { payload_base64: _, ...line } = JSON.parse((await dead("export", name)).stdout);
    const corrected = { ...line, payload_text: '3,4,"Doe, Jane"' };
    await Deno.writeTextFile(`${dir}/fixed.jsonl`, JSON.stringify(corrected));
    assert.equal(
      (await dead("replay", "--from", `${dir}/fixed.jsonl`)).stdout,
      "1 record replayed\n",
    );
    assert.deepEqual((await pipeline.written()).trim().split("\n"), [
      '{"id":"1","n":"2","name":"Ada"}',
      '{"id":"5","n":"6","name":"Bo"}',
      '{"id":"7","n":"8","name":"Cy"}',
      '{"id":"2","n":"3","name":"Smith, John"}',
      '{"id":"3","n":"4","name":"Doe, Jane"}',
    ]);
  },

  async "the replay of a job is only requested"(page, job, { call, dir }) {
    await job.append(orders(1, 3));
    await job.apply(`${PRICED}, sink: { file: ${dir}/job.out.jsonl }`, "Job");
    await call("POST /api/jobs/{id}/run", { id: job.name });
    await job.fail([], 3);
    await page.goto(job.url);
    await press(page, "Replay 3…");
    await press(page, "Replay 3 records");
    await page.getByText("replay of 3 records requested").waitFor();
  },
};

testInBrowser("dead letters are changed as confirmed", (browser) =>
  withJobNode(async (node) => {
    const { page, errors } = await openPage(browser, node.url);
    page.on("dialog", (dialog) => void dialog.accept());
    for (const [i, [name, run]] of Object.entries(CASES).entries()) {
      await run(page, new FailingPipeline(node, `case-${i}`), node).catch((cause) => {
        throw new Error(name, { cause });
      });
    }
    assert.deepEqual(errors, []);
  }));
