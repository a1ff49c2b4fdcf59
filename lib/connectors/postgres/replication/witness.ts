/**
 * Finds out whether the server has lost transactions that were read: its disk was restored, or it was a
 * standby that was behind. A stream starts at the last transaction that was read, unless the slot proves
 * that the server has it. That one must come again, and no other before the position.
 */
import { listNames } from "../../../databases/changes/selection.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { Catalog } from "./catalog.ts";
import { type Names, startAgain } from "./names.ts";
import type { Position } from "./position.ts";

export function wentBack({ tables }: Catalog, names: Names): PermanentError {
  return new PermanentError(
    "the server has lost transactions that were read: it was restored, or was a standby that was " +
      `behind; the copies of ${listNames(tables)} can differ; ${startAgain(names)}`,
  );
}

export class Witness {
  readonly startLsn: bigint;
  #expected: Position["witness"];

  constructor(
    private readonly position: Position,
    confirmedLsn: bigint,
    private readonly error: () => PermanentError,
  ) {
    const { lsn, witness = { lsn, micros: 0n } } = position;
    const first = witness.lsn < lsn ? witness.lsn : lsn;
    this.startLsn = first > confirmedLsn ? first : confirmedLsn;
    if (witness.micros !== 0n && witness.lsn >= confirmedLsn) this.#expected = witness;
  }

  /** For a transaction with changes. */
  onTransaction(lsn: bigint, micros: bigint): void {
    const expected = this.#expected;
    const isKnown = expected
      ? expected.lsn === lsn && expected.micros === micros
      : lsn >= this.position.lsn;
    if (!isKnown) throw this.error();
    this.#expected = undefined;
  }

  /** All transactions before `lsn` were sent. */
  onPassed(lsn: bigint): void {
    if (this.#expected !== undefined && lsn > this.#expected.lsn) throw this.error();
  }
}
