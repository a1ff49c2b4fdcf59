import { ignoreConveyorError } from "./nodes/holders.ts";
import type { LetterRecovery } from "./letters/letter_recovery.ts";
import type { RecordRepair } from "./record_repair.ts";
import type { CopyParts } from "../copy_parts.ts";

export type VerificationOptions = CopyParts & {
  readonly letterRecovery: LetterRecovery;
  readonly recordRepair: RecordRepair;
  readonly driver: { onLettersRepaired(): void };
};

/** Finds damage by reading all that was on disk at the start, and repairs it from other disks. */
export class Verification {
  #verified: "nothing" | "letters" | "all" = "nothing";

  constructor(private readonly options: VerificationOptions) {}

  get hasRepairedLetters(): boolean {
    return this.#verified !== "nothing";
  }

  get isDone(): boolean {
    return this.#verified === "all";
  }

  async run(): Promise<void> {
    const { start, logger, letterRecovery, recordRepair, copyStore, driver } = this.options;
    if (start.revision > 0) await letterRecovery.repair().catch(ignoreConveyorError);
    this.#verified = "letters";
    driver.onLettersRepaired();
    if (start.revision > 0) {
      await recordRepair.verify();
      const records = await copyStore.verify(() => start.isStopped);
      if (records > 0) {
        logger.warn("copies are damaged on disk; their owners send them again", { records });
        await start.retry(() => start.reportReturn());
      }
    }
    this.#verified = "all";
  }
}
