import { FatalError, type Millis, RECORD_LIMITS, STORAGE_LIMITS } from "../../../lib/base/mod.ts";
import { type DiskUse, KvRecordStore, type RecordStore } from "../../../lib/cluster/storage/mod.ts";
import { DiskSession } from "../disk.ts";
import { crashProcess } from "../lifecycle.ts";
import type { Machine, NodeProcess } from "../machine.ts";
import { all, patchValue } from "../mutants/mutant.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";
import { DENO_KV_LIMITS, KvFile, type KvScheduler, openKvTwin } from "./kv_twin.ts";
import type { Scenario } from "./scenario.ts";

const [SMALL_DISK_BYTES, LARGE_BYTES] = [20_000, 4_000];

type RecordDisk = {
  readonly file: KvFile;
  /** What the mark file has. */
  writeCount: number;
  failsUntil: Millis;
  isFullUntil: Millis;
  /** The process crashes during the commit that decrements this to zero. */
  commitsLeft: number;
  /** A fault that waits for a commit on which it has the most consequences. */
  trap: "fails a deletion" | "dies in a large write" | undefined;
};

/** Makes the limits of the record store so small that a few records need the journal. */
export function scaleStorageLimits({ kvScale, cacheBytes }: Scenario): () => void {
  const { atomicMutations, atomicKeyBytes } = STORAGE_LIMITS;
  return all(
    patchValue(STORAGE_LIMITS, "atomicMutations", Math.floor(atomicMutations * kvScale)),
    patchValue(STORAGE_LIMITS, "atomicKeyBytes", Math.floor(atomicKeyBytes * kvScale ** 1.2)),
    patchValue(RECORD_LIMITS, "cacheBytes", cacheBytes),
  );
}

/** The real record stores of all machines, over twins of Deno KV, and their faults. */
export class RecordDisks {
  /** By incarnation: a machine that loses its disk gets an empty one. */
  readonly #disks = new Map<string, RecordDisk>();
  readonly #random: Random;

  constructor(readonly world: World, readonly scenario: Scenario) {
    this.#random = world.random("record disks");
  }

  get isFull(): boolean {
    return this.#disks.values().some((disk) => !this.#hasSpace(disk, "records"));
  }

  get isFailing(): boolean {
    return this.#disks.values().some(({ failsUntil }) => this.#isActive(failsUntil));
  }

  injectFault(): void {
    const { world } = this;
    const machine = this.#random.pick(world.activeMachines);
    const disk = this.#diskOf(machine);
    const kind = this.#random.pick(
      ["fails", "is full", "loses power", "fails a deletion", "dies in a large write"] as const,
    );
    const until = world.now + this.#random.exponential(this.#random.pick([100, 1_000, 5_000]));
    if (kind === "fails") disk.failsUntil = until;
    else if (kind === "is full") disk.isFullUntil = until;
    else if (kind === "loses power") disk.commitsLeft = this.#random.integer(1, 12);
    else disk.trap = kind;
    world.trace.note(`record disk of n${machine.nodeId} ${kind}`);
    world.coverage.count(`record disk ${kind}`);
  }

  /** Returns a function that replaces this record store, or another, by its present content. */
  copy(machine: Machine): (disks?: RecordDisks, target?: Machine) => void {
    const { file, writeCount } = this.#diskOf(machine);
    const entries = file.entries.slice();
    return (disks = this, target = machine) => {
      const disk = disks.#diskOf(target);
      disk.file.entries.splice(0, Infinity, ...entries);
      disk.writeCount = writeCount;
    };
  }

  empty(machine: Machine): void {
    const disk = this.#diskOf(machine);
    disk.file.entries.length = disk.writeCount = 0;
  }

  /** In a record, a copy or a dead letter, but not in a block that `isSpared`. */
  flipBit(machine: Machine, isSpared: (payload: Uint8Array) => boolean): void {
    const { file } = this.#diskOf(machine);
    const all = file.entries.filter(({ key }) => `${key[0]}`.endsWith("payload"));
    const spared = all.filter(({ key, value }) =>
      key[0] === "payload" && isSpared(value as Uint8Array)
    );
    const payloads = all.filter(({ key }) => !spared.some((it) => it.key[1] === key[1]));
    if (payloads.length === 0) return;
    const { key, value } = this.#random.pick(payloads);
    const bytes = (value as Uint8Array).slice();
    bytes[this.#random.integer(0, bytes.length)]! ^= 4;
    file.put({ key, value: bytes });
  }

  #hasSpace({ isFullUntil, file }: RecordDisk, use: DiskUse, bytes = 0): boolean {
    if (this.#isActive(isFullUntil)) return false;
    if (!this.scenario.features.has("small disks")) return true;
    // Large records count as small ones, and dead letters not at all: they would stay.
    const used = file.entries.filter(({ key }) => key[0] === "payload")
      .reduce((sum, { value }) => sum + Math.min((value as Uint8Array).length, LARGE_BYTES), 0);
    return used + Math.min(bytes, LARGE_BYTES) < SMALL_DISK_BYTES * (use === "records" ? 1 : 1.5);
  }

  open(process: NodeProcess): Promise<RecordStore> {
    const disk = this.#diskOf(process.machine);
    const scheduler = this.#schedulerOf(process, disk);
    const { kvScale } = this.scenario;
    const limits = {
      ...DENO_KV_LIMITS,
      mutations: DENO_KV_LIMITS.mutations * kvScale,
      keyBytes: DENO_KV_LIMITS.keyBytes * kvScale ** 1.2,
    };
    return KvRecordStore.open({
      open: () => Promise.resolve(openKvTwin(disk.file, scheduler, limits)),
      hasDiskSpace: (use, bytes) => this.#hasSpace(disk, use, bytes),
      mark: {
        write: (writeCount) => void (disk.writeCount = writeCount),
        verify: (writeCount) => {
          if (writeCount >= disk.writeCount) return;
          this.world.fail("the record store loses no write", `${process.name} has ${writeCount}`);
          throw new FatalError("the records database has lost writes");
        },
      },
    });
  }

  #schedulerOf(process: NodeProcess, disk: RecordDisk): KvScheduler {
    const { world } = this;
    const { diskConditions } = process.machine;
    const isFailing = () => this.#isActive(disk.failsUntil);
    const session = process.recordSession = new DiskSession({
      timers: world.time,
      random: world.diskRandom,
      run: (work) => process.run(work),
      conditions: {
        get delay() {
          return diskConditions.delay;
        },
        get hangsUntil() {
          return diskConditions.hangsUntil ?? 0;
        },
        get failure() {
          return isFailing() ? 0.4 : 0;
        },
      },
    });
    return {
      commit: (apply, mutations) => {
        const trap = world.isHealed ? undefined : disk.trap;
        const failsOnce = trap === "fails a deletion" &&
          mutations.some(({ key, value }) => value === null && key[0] !== "probe");
        const dies = trap === "dies in a large write" &&
          mutations.length >= STORAGE_LIMITS.atomicMutations;
        if (failsOnce || dies) disk.trap = undefined;
        if (dies) disk.commitsLeft = this.#random.integer(1, 3);
        if (!world.isHealed && --disk.commitsLeft === 0) {
          world.time.after(0, () => crashProcess(world, process, "crash during a commit"));
        }
        return session.sync(() => {
          apply();
          if (disk.file.get(["journal", 0]) !== null) {
            world.coverage.count("commits with a journal");
          }
        }).then(() => {
          if (failsOnce) throw new Error("simulated error after a write");
        }).catch((error) => {
          // The commits of a repair and of the retry follow.
          if (this.#random.chance(0.5)) disk.commitsLeft = this.#random.integer(1, 6);
          throw error;
        });
      },
      read: () =>
        new Promise((resolve, reject) => {
          // A node that cannot read during its start exits.
          if (process.records !== undefined && isFailing() && this.#random.chance(0.1)) {
            process.run(() => reject(new Error("simulated read error")));
          } else if (this.#random.chance(0.8)) process.run(resolve);
          else world.time.after(this.#random.exponential(1), () => process.run(resolve));
        }),
    };
  }

  #isActive(until: Millis): boolean {
    return !this.world.isHealed && this.world.now < until;
  }

  #diskOf({ incarnation }: Machine): RecordDisk {
    const disk = this.#disks.get(incarnation) ??
      {
        file: new KvFile(),
        writeCount: 0,
        failsUntil: 0,
        isFullUntil: 0,
        commitsLeft: Infinity,
        trap: undefined,
      };
    this.#disks.set(incarnation, disk);
    return disk;
  }
}
