import type { PipelineReport } from "../../../lib/engine/mod.ts";
import { PARTS } from "../record_path/item.ts";
import type { DeadLetter } from "../record_path/wire.ts";
import type { World } from "../world.ts";
import { SOURCE_CHECKS } from "./checks.ts";
import { type Entry, isBad, isFiltered } from "./entry.ts";
import type { LetterOperator } from "./letter_operator.ts";
import { SOURCE_ID } from "./pipeline.ts";
import type { Readings } from "./readings.ts";
import type { StatusReader } from "./status_reader.ts";
import type { Target } from "./target.ts";

type Outcome = "delivered" | "filtered" | "dead";

/** The entries that the committed positions have passed. */
export function findCommitted(world: World, readings: Readings): Set<Entry> {
  const partitions = [...world.ledger.reference.offsets.get(SOURCE_ID)?.values() ?? []];
  return new Set(partitions.flatMap(({ position }) => readings.upTo(position?.bytes)));
}

/** Compares a pipeline in which nothing waits with all that was read, counted and written. */
export class Oracle {
  /** The ledger must count each of them once. */
  readonly #accepted: ReadonlySet<Entry>;
  readonly #read: readonly Entry[];

  constructor(
    private readonly world: World,
    private readonly target: Target,
    private readonly status: StatusReader,
    private readonly operator: LetterOperator,
    private readonly letters: readonly DeadLetter[],
  ) {
    this.#read = [...status.readings.entries];
    // A hand-over can end within a batch, and then no position names its records.
    const counted = new Set(this.#read.filter((entry) => this.#witnessOf(entry) !== undefined));
    this.#accepted = findCommitted(world, status.readings).union(counted);
  }

  check(ledger: PipelineReport["ledger"]): void {
    this.#checkOutcomes();
    this.#checkStatuses();
    this.#checkLetters();
    this.#checkLedger(ledger);
  }

  #checkOutcomes(): void {
    for (const entry of this.#read) {
      const witness = this.#witnessOf(entry) ?? (this.#accepted.has(entry) && "a commit");
      if (!witness || this.#outcomesOf(entry).length > 0) continue;
      this.world.fail(SOURCE_CHECKS.loss, `${entry.n} is lost, but ${witness} has counted it`);
    }
  }

  #checkStatuses(): void {
    const { world } = this;
    // By the number of entries read.
    const keptCounts = [0];
    for (const entry of this.#read) {
      keptCounts.push(keptCounts.at(-1)! + Number(this.#accepted.has(entry)));
    }
    for (const { origin, accepted, readCount } of this.status.statuses) {
      const keptCount = keptCounts[readCount]!;
      if (accepted <= keptCount) continue;
      world.fail(SOURCE_CHECKS.status, `${origin} has counted ${accepted}; ${keptCount} are left`);
    }
  }

  #checkLetters(): void {
    for (const [n, letters] of Map.groupBy(this.letters, ({ item }) => item.n)) {
      if (letters.length === 1 && this.target.refused.has(n)) continue;
      const errors = letters.map(({ error }) => error);
      this.world.fail(SOURCE_CHECKS.ledger, `${n} has the dead letters ${errors}`);
    }
  }

  /** Each count lies between the records that must have this outcome and those that can have it. */
  #checkLedger(ledger: PipelineReport["ledger"]): void {
    const { accepted, delivered, filtered, dead, lost } = ledger;
    const shown = JSON.stringify({ accepted, delivered, filtered, dead });
    const fail = (problem: string): void =>
      this.world.fail(SOURCE_CHECKS.ledger, `${shown}: ${problem}`);
    if (accepted !== this.#accepted.size) fail(`accepted must be ${this.#accepted.size}`);
    if (accepted !== delivered + filtered + dead) fail("it does not add up");
    if (lost.length > 0) fail("a partition is listed as lost");
    const all = Array.from(this.#accepted, (entry) => this.#outcomesOf(entry));
    for (const name of ["delivered", "filtered", "dead"] as const) {
      const possible = all.filter((outcomes) => outcomes.includes(name));
      const least = possible.filter(({ length }) => length === 1).length;
      if (least === possible.length) this.world.coverage.count("ledger counts known exactly");
      if (ledger[name] >= least && ledger[name] <= possible.length) continue;
      fail(`${name} must be ${least} to ${possible.length}`);
    }
  }

  #witnessOf(entry: Entry): string | undefined {
    return this.status.counted.get(entry) ??
      (this.operator.listed.has(entry.n) ? "a list of dead letters" : undefined);
  }

  /** How the ledger can count it. None if it is lost. */
  #outcomesOf(entry: Entry): Outcome[] {
    if (isFiltered(entry.n)) return ["filtered"];
    const hasOriginal = this.target.plan.hasDedupe &&
      this.#read.some((it) => it !== entry && it.key === entry.key && this.#endsOf(it).length > 0);
    const ends = this.#endsOf(entry);
    if (hasOriginal && ends.length === 0) this.world.coverage.count("duplicates filtered");
    if (!hasOriginal || this.#isListed(entry.n)) return ends;
    // An edit can make it a duplicate after one sink has written it, which counts as delivered.
    const isWritten = [0, ...PARTS].some((part) => this.target.has(entry.n, part));
    return isWritten ? [...ends, "delivered", "filtered"] : [...ends, "filtered"];
  }

  /** The same for a record that has reached the sinks. */
  #endsOf({ n }: Entry): Outcome[] {
    const { target, operator } = this;
    const parts = target.plan.hasSplit ? [0, ...PARTS] : [0];
    const missing = parts.filter((part) => !target.has(n, part));
    if (!missing.every((part) => isBad(n, part))) return [];
    if (this.#isListed(n)) return ["dead"];
    const ends: Outcome[] = missing.length === 0 ? ["delivered"] : [];
    return operator.discarded.has(n) ? [...ends, "dead"] : ends;
  }

  #isListed(n: number): boolean {
    return this.letters.some(({ item }) => item.n === n);
  }
}
