/** How long the oldest change has waited that is not committed. */
import type { Millis } from "../../base/mod.ts";

/** The log had reached `lsn` at that time. */
type Fact = { readonly lsn: bigint; readonly atMs: Millis };

/** Facts that are closer in time count as one. */
const PRECISION_MS = 250;
const MAX_FACTS = 4_096;

/** The time of a change that was not read is known only from the ends of the log that this run has seen. */
export class LogLag {
  #commits: Fact[] = [];
  #ends: Fact[] = [];

  /** A transaction was read. */
  addCommit(lsn: bigint, atMs: Millis): void {
    this.#commits = withFact(this.#commits, { lsn: lsn + 1n, atMs });
  }

  addEnd(lsn: bigint, atMs: Millis): void {
    this.#ends = withFact(this.#ends, { lsn, atMs });
  }

  /** Forgets the facts up to `committedLsn`. */
  takeMs(committedLsn: bigint, nowMs: Millis): Millis {
    this.#commits = this.#commits.filter(({ lsn }) => lsn > committedLsn);
    this.#ends = this.#ends.filter(({ lsn }) => lsn > committedLsn);
    return nowMs - Math.min(nowMs, this.#commits[0]?.atMs ?? nowMs, this.#ends[0]?.atMs ?? nowMs);
  }
}

function withFact(facts: Fact[], fact: Fact): Fact[] {
  const last = facts.at(-1);
  if (last !== undefined && fact.lsn <= last.lsn) return facts;
  if (last !== undefined && fact.atMs < last.atMs + PRECISION_MS) {
    facts[facts.length - 1] = { lsn: fact.lsn, atMs: last.atMs };
  } else facts.push(fact);
  return facts.length > MAX_FACTS ? facts.filter((_, i) => i % 2 === 0) : facts;
}
