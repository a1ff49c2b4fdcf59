import assert from "node:assert/strict";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { MEMORY_LIMITS } from "../mod.ts";
import { CarefulStart } from "./careful_start.ts";
import type { RunNote } from "./run_note.ts";

const IDS = ["a", "large", "c"];

/** A node whose pipeline `large` fills the memory within 100 ms. */
class Machine {
  note: RunNote | undefined;
  limit = 100;
  killCount = 0;
  revision = 1;
  /** Whether the memory is used up between two measurements, so that only the kernel knows. */
  isSudden = false;
  start!: CarefulStart;
  time!: VirtualTime;

  /** Returns the pipelines that have started, and `crash` if the node has died. */
  async run(ids: readonly string[] = IDS, ms = 20_000): Promise<string> {
    const started: string[] = [];
    const time = this.time = new VirtualTime();
    const resident = () => started.includes("large") && !this.isSudden ? 95 : 30;
    this.start = new CarefulStart({
      timers: time,
      notes: { read: () => this.note, write: (note) => this.note = note },
      readUse: () => ({ resident: resident(), limit: this.limit, heap: 0, heapLimit: 1 }),
      killCount: this.killCount,
      revisionOf: () => this.revision,
      onTrial: () => {},
    });
    for (const id of ids) {
      void Promise.resolve(this.start.whenAdmitted(id)).then(() => started.push(id));
    }
    const isCareful = this.start.crashCount > 0;
    await time.until(() => started.includes("large"), ms).catch(() => {});
    if (!started.includes("large") || this.limit > 100) return started.join();
    await time.advance(isCareful ? 100 : 1_000);
    if (this.isSudden) this.killCount++;
    return [...started, "crash"].join();
  }

  async blockLarge(): Promise<void> {
    const runs = [await this.run(), await this.run(), await this.run(), await this.run()];
    assert.deepEqual(runs, ["a,large,c,crash", "a,large,c,crash", "a,large,crash", "large,crash"]);
    assert.equal(await this.run(), "a,c");
    assert.deepEqual(this.start.blocked, [{ id: "large", revision: 1, limitBytes: 100 }]);
  }
}

for (const isSudden of [false, true]) {
  const how = isSudden ? "at once" : "slowly";
  Deno.test(`a pipeline that fills the memory ${how} is blocked, and the others run`, () =>
    Object.assign(new Machine(), { isSudden }).blockLarge());
}

Deno.test("a blocked pipeline stays so over a stop, until it is changed or the limit is raised", async () => {
  const machine = new Machine();
  await machine.blockLarge();
  machine.start.stop();
  assert.deepEqual([await machine.run(), machine.start.crashCount], ["a,c", 0]);
  let isAdmitted = false;
  void machine.start.whenAdmitted("large")?.then(() => isAdmitted = true);
  machine.revision++;
  await machine.time.until(() => isAdmitted, 2_000);
  machine.revision--;
  machine.limit = 200;
  assert.equal(await machine.run(), "a,large,c");
});

Deno.test("a node that is killed again and again with free memory starts as usual", async () => {
  const machine = new Machine();
  for (let i = 0; i < 6; i++) {
    assert.equal(await machine.run(["a"], 2_000), "a");
    assert.deepEqual([machine.start.crashCount, machine.start.blocked], [0, []]);
  }
  machine.start.stop();
  assert.equal(machine.note, undefined);
});

Deno.test("crashes are forgotten when the node has run for some minutes", async () => {
  const machine = new Machine();
  await machine.run();
  await machine.run();
  await machine.run(["a"], 1_000);
  assert.equal(machine.start.crashCount, 2);
  for (let ms = 0; ms < MEMORY_LIMITS.stableMs; ms += MEMORY_LIMITS.trialCheckMs) {
    machine.time.runNext();
  }
  assert.deepEqual([machine.start.crashCount, machine.note?.started], [0, undefined]);
});
