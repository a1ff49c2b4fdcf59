import type { Millis } from "../../../lib/base/mod.ts";
import { EventLoop } from "../event_loop.ts";
import { FaultInjector } from "../faults/fault_injector.ts";
import { Random } from "../random.ts";
import { recordKey } from "../record_path/item.ts";
import { RecordDisks } from "../record_path/record_disks.ts";
import { History, type SentRecord } from "../record_path/oracle/history.ts";
import { drawScenario, type Scenario } from "../record_path/scenario.ts";
import { Source } from "../record_path/source.ts";
import { healAll } from "../recovery/recovery_check.ts";
import { resultOf, type RunResult } from "../simulation.ts";
import { Supervisor } from "../supervisor.ts";
import { World } from "../world.ts";
import { Editor } from "./editor.ts";
import { PIPELINE_ID, type Stages } from "./layout.ts";
import { EDIT_CHECKS, EditOracle } from "./oracle.ts";
import { TrailServices } from "./services.ts";

const STORM_MS: Millis = 10_000;
const PATIENCE_MS: Millis = 120_000;

/** More stages behind the edited ones, with an oracle of their own. */
export type Extension = Disposable & {
  readonly flag: string;
  readonly extend: (stages: Stages) => Stages;
  readonly setFlaky: (isFlaky: boolean) => void;
  /** From now on its stages refuse no record. */
  readonly mend: () => void;
  /** For `stuck`, see `EditOracle.findStuck`. */
  readonly check: (records: readonly SentRecord[], stuck: ReadonlySet<string>) => void;
};

/** Simulates edits of a manifest without ids, while records wait, fail and are replayed. */
export async function simulateEdits(
  seed: number,
  tailLines = 60,
  createExtension: ((world: World) => Extension) | undefined = undefined,
  adapt = (scenario: Scenario) => scenario,
): Promise<RunResult> {
  const random = new Random(seed, "edits");
  const isCalm = random.chance(createExtension ? 0.1 : 0.6);
  const scenario = adapt(drawScenario(seed, {
    ...(isCalm ? { nodes: 1, faults: [] } : { faults: ["crash", "restart", "partition"] }),
    ...(createExtension && !isCalm && { faults: ["crash", "restart", "partition", "pause"] }),
    features: createExtension ? ["unnumbered records"] : [],
    limits: { deadLettersInARow: 1e6, storedDeadLetterBytes: 1e9 },
    kvScale: 1,
  }));
  const { isOrderly } = scenario.settings;
  const world = new World(scenario.settings);
  using extension = createExtension?.(world);
  const loop = new EventLoop(world);
  const history = new History(world, []);
  const oracle = new EditOracle(world, history.streams, isCalm && !isOrderly);
  const services = new TrailServices(world, oracle, random.pick([0, 0.05, 0.2]), !extension);
  const disks = new RecordDisks(world, scenario);
  const [supervisor, faults] = [new Supervisor(world), new FaultInjector(world)];
  const source = new Source(world, 0, scenario, history);
  const editor = new Editor(world, oracle, services, extension?.extend);
  world.invariants.push(supervisor, oracle);
  world.recordEnvironment = {
    ...{ buffer: scenario.buffer, limits: scenario.limits },
    openStore: (process) => disks.open(process),
    connect: (process) => services.connect(process),
  };

  async function run<T>(work: Promise<T>): Promise<T | undefined> {
    let result: { value: T } | undefined;
    void work.then((value) => result = { value });
    await loop.runUntil(() => result !== undefined, Infinity);
    return result?.value;
  }

  const wait = (span: Millis) => run(new Promise<void>((end) => world.time.after(span, end)));

  /** Returns the dead letters. */
  async function drain() {
    for (let [idle, end] = [0, world.now + PATIENCE_MS]; world.violation === undefined;) {
      await wait(500);
      const report = await run(editor.call(({ cluster }) => cluster.progress.report(PIPELINE_ID)));
      const ledger = report?.type === "answered" ? report.value.ledger : undefined;
      const isUp = world.activeMachines.every(({ process }) => process?.records !== undefined);
      const waiting = ledger && ledger.waiting + ledger.replays.waiting;
      const isIdle = isUp && source.isDone && waiting === 0 && ledger?.held.length === 0;
      const letters = (idle = isIdle ? idle + 1 : 0) > 3 &&
        await run(editor.listDeadLetters(PIPELINE_ID));
      if (letters) return letters;
      if (world.now > end) world.fail(EDIT_CHECKS.progress, `${waiting} records wait`);
    }
    return [];
  }

  await loop.catchUnhandled(async () => {
    supervisor.startImmediately();
    editor.start();
    await loop.runUntil(() => oracle.current !== undefined, PATIENCE_MS);
    // Until the cluster has its feature version.
    await wait(3_000);
    supervisor.delayRestarts();
    if (!isCalm || isOrderly) faults.start();
    source.start();
    editor.isEditing = true;
    extension?.setFlaky(true);
    await wait(STORM_MS);
    faults.stop();
    healAll(world, supervisor);
    [editor.isEditing, source.isClosed] = [false, true];
    await loop.runUntil(() => !editor.isBusy, PATIENCE_MS);
    services.down.clear();
    await drain();
    services.refusedShare = 0;
    extension?.mend();
    for (const letter of await drain()) {
      while (await run(editor.replay(letter))) await wait(200);
    }
    extension?.setFlaky(false);
    const dead = new Set((await drain()).map(({ item }) => recordKey(item)));
    const stuck = oracle.findStuck(dead);
    const records = [...history.streams.values()].flat();
    if (extension === undefined) oracle.checkSinks(stuck);
    else extension.check(records, stuck);
    // The sink of an extension does not report its writes.
    world.repeats.finish(() => extension === undefined ? oracle.refusedCount : records.length);
    world.onEnd();
  });
  return { ...resultOf(world, loop, tailLines), flag: extension?.flag ?? "--edits" };
}
