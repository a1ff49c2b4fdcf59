/** Programs that have a log open write to it after its rotation, until each has opened the new one. */
import type { Millis } from "../../base/mod.ts";
import { readState } from "../../steps/files/open_file.ts";
import type { StepContext } from "../../steps/step.ts";
import type { FileReading } from "./file_reading.ts";
import { FILE_LIMITS } from "./limits.ts";
import type { Sibling } from "./rotation.ts";

/** Decides when a source leaves a rotated file, and reports what is written to it afterwards. */
export class LateLines {
  /** When the wait ends at the earliest, on the monotonic clock. Undefined until the file has a successor. */
  #earliestAt: Millis | undefined = 0;
  #waitingSince: Millis | undefined;
  #isCopy = false;
  /** The last file that was left, with the size that was read. */
  #left: Sibling | undefined;

  constructor(private readonly name: string, private readonly context: StepContext) {}

  /** No program writes to the copy that was made of a log before it was truncated. */
  onOpened({ isCopy }: { readonly isCopy: boolean }): void {
    this.#earliestAt = 0;
    this.#isCopy = isCopy;
  }

  /** Whether the file has a successor, but has not been quiet for long enough. */
  mustWait(reading: FileReading, hasSuccessor: boolean): boolean {
    const now = this.context.clock.monotonic();
    // A link that gets a new target leaves no trace in the times of the old one.
    this.#earliestAt = hasSuccessor ? this.#earliestAt ?? now + FILE_LIMITS.restMs : undefined;
    const isQuiet = now >= (this.#earliestAt ?? 0) && reading.untilUnchangedMs === 0;
    const mustWait = hasSuccessor && !isQuiet && !this.#isCopy && !reading.reader.isPacked;
    this.#waitingSince = mustWait ? this.#waitingSince ?? now : undefined;
    this.warnIf(now - (this.#waitingSince ?? now) >= FILE_LIMITS.rotationMs);
    return mustWait;
  }

  warnIf(isHeldUp: boolean): void {
    const warning =
      `${this.name} is not read yet, since its rotated file is still being written; ` +
      "have all programs open the new file";
    this.context.status.report({
      kind: "warning",
      key: `rotated ${this.name}`,
      text: isHeldUp ? warning : undefined,
    });
  }

  /** Whether `check` has a file to look at. */
  get isWatching(): boolean {
    return this.#left !== undefined;
  }

  watch(left: Sibling | undefined): void {
    this.#left = left;
  }

  async check(): Promise<void> {
    const left = this.#left;
    if (left === undefined) return;
    const now = await readState(left.path).catch(() => undefined);
    if (now?.inode === left.inode && now.size === left.size) return;
    if (now?.inode === left.inode && now.size > left.size) {
      await this.context.status.report({
        kind: "vanished",
        key: `late ${left.inode} ${left.size} ${left.modifiedMs}`,
        text:
          `${left.path} has grown after its rotation and a pause of ${
            FILE_LIMITS.restMs / 1_000
          } s; ` +
          `what follows byte ${left.size} is not read; append it to ${this.name}`,
      });
    }
    this.#left = undefined;
  }
}
