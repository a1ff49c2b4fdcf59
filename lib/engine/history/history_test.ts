import assert from "node:assert/strict";
import { HISTORY_LIMITS } from "../../base/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { withTempDir } from "../../../tests/support/nodes.ts";
import { fullHistory, MINUTE, pipeline, reading } from "./fixtures_test.ts";
import { History, HistoryFiles, mergeHistories } from "./mod.ts";

const typesOf = (history: History, id = "p") => history.read(id, 0).events.map(({ type }) => type);

Deno.test("counts are summed and levels are maxima, per minute and over nodes", () => {
  const histories = [1, 2].map((nodeId) => {
    const history = new History(nodeId);
    history.observe([pipeline("p")], 0, true);
    // The ledger starts at 100, and drops when records are handed over.
    const samples = [[0, 100, 0], [20, 110, 7], [40, 130, 2], [60, 120, 1], [300, 125, 0]] as const;
    for (const [second, accepted, backlog] of samples) {
      const readings = new Map([["p", reading({ accepted, backlog, lagMs: backlog })]]);
      history.sample(readings, second * 1_000, second === 0 ? 0 : 20_000);
    }
    return history.read("p", 0);
  });
  const { points, events } = mergeHistories(histories);
  assert.deepEqual(
    points.map((it) => [it.at / MINUTE, it.sampledMs, it.accepted, it.backlog, it.lagMs]),
    [[0, 40_000, 60, 14, 7], [1, 20_000, 0, 2, 1], [5, 20_000, 10, 0, 0]],
  );
  assert.deepEqual(events.map(({ type }) => type), ["created"]);
});

Deno.test("changes become events once, also while a restarted node replays its log", () => {
  const pauses = new Map([["sink", { reason: "", since: 20 }]]);
  const versions = [
    pipeline("p"),
    pipeline("p", { version: 2, updatedAt: 10, modifiedRevision: 2 }),
    pipeline("p", { version: 2, updatedAt: 10, modifiedRevision: 3, pauses }),
    pipeline("p", { version: 3, updatedAt: 30, modifiedRevision: 4 }, false),
  ];
  const first = new History(1);
  for (const version of versions) first.observe([version], 40, false);
  const expected = ["created", "edited", "paused", "disabled", "resumed"];
  assert.deepEqual(typesOf(first), expected);
  const second = new History(1, first.saved);
  second.observe([], 50, false);
  for (const version of versions) second.observe([version], 50, false);
  assert.deepEqual(typesOf(second), expected);
  second.observe([pipeline("p", { createdAt: 60, modifiedRevision: 9 })], 60, false);
  assert.deepEqual(typesOf(second), ["created"], "a new pipeline with the same id");
});

Deno.test("each blocked stage has its events, and a pause unblocks none", () => {
  const history = new History(1);
  const sample = (now: number, ...stageIds: string[]) => {
    const blocks = stageIds.map((stageId) => ({ stageId, message: "down", at: now }));
    history.sample(new Map([["p", reading({ blocks })]]), now, 1);
  };
  history.observe([pipeline("p")], 0, true);
  sample(1, "a");
  sample(2, "a", "b");
  const pauses = new Map([["a", { reason: "", since: 3 }]]);
  history.observe([pipeline("p", { modifiedRevision: 2, pauses })], 3, true);
  sample(4);
  assert.deepEqual(
    history.read("p", 0).events.map(({ type, stageId }) => `${type} ${stageId}`.trim()),
    ["created", "blocked a", "blocked b", "paused a", "unblocked b"],
  );
});

Deno.test("the size is fixed, and a flapping stage hides no other event", () => {
  const day = fullHistory(["p"], 23 * 60 * MINUTE, 23);
  assert.deepEqual([typesOf(day).length, typesOf(day)[0]], [HISTORY_LIMITS.events, "created"]);
  const { saved } = fullHistory(["p"], 100 * 60 * MINUTE, 60);
  assert.equal(saved.hours.size, HISTORY_LIMITS.hours + 1);
  const many = new History(1);
  const ids = Array.from({ length: HISTORY_LIMITS.pipelines + 1 }, (_, i) => `p${i}`);
  many.observe(ids.map((id) => pipeline(id)), 0, true);
  assert.deepEqual(ids.slice(-2).map((id) => many.read(id, 0).isRecorded), [true, false]);
});

Deno.test("a damaged file costs its part of the history", () =>
  withTempDir(async (dir) => {
    const warnings: string[] = [];
    const logger = Object.assign(Object.create(silentLogger), {
      warn: (it: string) => warnings.push(it),
    });
    const files = new HistoryFiles(`${dir}/history`, logger);
    const history = fullHistory(["p"], 180 * MINUTE, 3);
    for (const hour of history.saved.hours.values()) await files.saveHour(hour);
    await files.saveEvents(history.saved);
    assert.deepEqual(new History(1, await files.load()).read("p", 0), history.read("p", 0));
    assert.equal(warnings.length, 0);

    const bytes = await Deno.readFile(`${dir}/history/hour-0.json.gz`);
    await Deno.writeFile(`${dir}/history/hour-1.json.gz`, bytes.subarray(0, 50));
    bytes[bytes.length >> 1]! ^= 1;
    await Deno.writeFile(`${dir}/history/hour-0.json.gz`, bytes);
    assert.deepEqual(
      new History(1, await files.load()).read("p", 0).points,
      history.read("p", 120 * MINUTE).points,
    );
    assert.equal(warnings.length, 2);
  }));

Deno.test("a node that adopts a history shows what both nodes have shown", () => {
  const [voter, worker] = [1, 2].map((id) => {
    const history = new History(id);
    history.observe([pipeline("p"), pipeline("idle")], 0, true);
    for (const minute of [0, 1, 70 * id]) {
      const blocks = minute === 1 ? [{ stageId: "sink", message: "down", at: id }] : [];
      const values = { ...reading({ accepted: minute * id, backlog: id, lagMs: id }), blocks };
      history.sample(new Map([["p", values]]), minute * MINUTE, 5_000);
    }
    return history;
  }) as [History, History];
  const before = mergeHistories([voter.read("p", 0), worker.read("p", 0)]);
  voter.adopt("p", worker.readOwn("p")!);
  assert.deepEqual(voter.read("p", 0), before);
  assert.equal(worker.readOwn("idle"), undefined);
});
