import type { LedgerChange } from "../buffer/mod.ts";
import type { DeadLetterKey, ItemPosition, RecordWrite } from "../../cluster/storage/mod.ts";
import { encodeLedger, NOTE_KEYS } from "./notes.ts";
import type { StoreRepair } from "./store_repair.ts";
import type { NodeParts } from "../node_parts.ts";

export type LedgerWritesOptions = Pick<NodeParts, "buffer" | "store"> & {
  readonly repair: StoreRepair;
  readonly onDeadLettersRemoved?: (keys: readonly DeadLetterKey[]) => void;
  /** Records, copies or dead letters were added, or dead letters removed. */
  readonly onDataWritten?: () => void;
};

type RepeatedWrite = {
  readonly write: RecordWrite;
  readonly ledgerChanges: readonly LedgerChange[];
  /** Undefined from a failure until the next attempt. */
  attempt: Promise<readonly ItemPosition[]> | undefined;
};

/** Adds the changed ledgers to each write of the record store, and retries failed writes in their order. */
export class LedgerWrites {
  readonly #unfinished = new Set<RepeatedWrite>();

  constructor(private readonly options: LedgerWritesOptions) {}

  /** Resolves once the write is on disk; with undefined if the node stops before. */
  async write(write: RecordWrite): Promise<readonly ItemPosition[] | undefined> {
    const { buffer, repair } = this.options;
    const ledgerChanges = buffer.takeLedgerChanges();
    const repeated: RepeatedWrite = { write, ledgerChanges, attempt: undefined };
    this.#unfinished.add(repeated);
    try {
      for (;;) {
        try {
          this.#startUnfinished();
          return await repeated.attempt;
        } catch (error) {
          if (!await repair.waitForRepair(error)) return undefined;
        }
      }
    } finally {
      this.#unfinished.delete(repeated);
    }
  }

  /** Does not retry. */
  writeOnce(write: RecordWrite): Promise<readonly ItemPosition[]> {
    this.#startUnfinished();
    return this.#tryWrite(write, this.options.buffer.takeLedgerChanges());
  }

  /** After a repair, the store needs all failed writes in its first commit, and before newer ones. */
  #startUnfinished(): void {
    for (const repeated of this.#unfinished) {
      if (repeated.attempt !== undefined) continue;
      const attempt = repeated.attempt = this.#tryWrite(repeated.write, repeated.ledgerChanges);
      // Its caller may still wait for the repair.
      attempt.catch(() => {
        if (repeated.attempt === attempt) repeated.attempt = undefined;
      });
    }
  }

  async #tryWrite(
    write: RecordWrite,
    ledgerChanges: readonly LedgerChange[],
  ): Promise<readonly ItemPosition[]> {
    const ledgers = ledgerChanges.map(({ pipelineId, apply }) => {
      const value = encodeLedger(apply());
      return { key: NOTE_KEYS.ledger(pipelineId), value };
    });
    try {
      const positions = await this.options.store.write({
        ...write,
        notes: [...write.notes ?? [], ...ledgers],
      });
      if (write.removedDeadLetters?.length) {
        this.options.onDeadLettersRemoved?.(write.removedDeadLetters);
      }
      const data = [write.items, write.packed, write.deadLetters, write.removedDeadLetters];
      if (data.some((it) => it?.length)) this.options.onDataWritten?.();
      return positions;
    } catch (error) {
      for (const { revert } of ledgerChanges) revert();
      throw error;
    }
  }
}
