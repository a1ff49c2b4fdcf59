/** Gives the files of a job an order, although each is a partition with a position of its own. */
import { ConveyorError, type Millis } from "../../../base/mod.ts";
import { sleep, unlessAborted } from "../../../base/wait.ts";
import { readState } from "../../../formats/files/open_file.ts";
import {
  type PartitionRead,
  PermanentError,
  type Push,
  type StepContext,
} from "../../../steps/step.ts";

const COMMIT_POLL_MS: Millis = 5;

/** Resolves with the name of a file that has failed, if that holds up the later ones. */
type End = PromiseWithResolvers<string | undefined>;

export class FileTurns {
  readonly #turns = new Map<string, { readonly before: End | undefined; readonly end: End }>();
  #last: End | undefined;

  /**
   * `isStrict`: a later row replaces an earlier one. A file then waits until the one before it is committed, since a
   * crash would deliver that one again, and is not read after a failure.
   */
  constructor(private readonly isStrict: boolean) {}

  /** Files that have a turn keep it. */
  add(names: Iterable<string>): void {
    for (const name of names) {
      if (this.#turns.has(name)) continue;
      const end: End = Promise.withResolvers();
      this.#turns.set(name, { before: this.#last, end });
      this.#last = end;
    }
  }

  async run(
    name: string,
    read: PartitionRead,
    context: StepContext,
    readFile: (read: PartitionRead) => Promise<void>,
  ): Promise<void> {
    const { before, end } = this.#turns.get(name) ?? {};
    const failed = before && await unlessAborted(before.promise, read.signal);
    if (before !== undefined) read.signal.throwIfAborted();
    if (failed !== undefined) {
      end?.resolve(failed);
      throw new PermanentError(
        `the files after ${failed} are not read, since their rows must come last; correct or remove it`,
      );
    }
    try {
      await this.#read(name, read, context, readFile);
      end?.resolve(undefined);
    } catch (error) {
      const isRepeated = read.signal.aborted || error instanceof ConveyorError;
      if (!isRepeated) end?.resolve(this.isStrict ? name : undefined);
      throw error;
    }
  }

  async #read(
    name: string,
    read: PartitionRead,
    { status, timers }: StepContext,
    readFile: (read: PartitionRead) => Promise<void>,
  ): Promise<void> {
    const { from, progress, signal } = read;
    if (from === undefined && await readState(name) === undefined) {
      const text = `${name} was removed before it was read`;
      return await status.report({ kind: "vanished", key: name, text });
    }
    let last = from?.sequence ?? 0n;
    const push: Push = (records) => {
      last = records.at(-1)?.sequence ?? last;
      return read.push(records);
    };
    await readFile({ ...read, push });
    while (this.isStrict && progress !== undefined && progress.committed().offset < last) {
      progress.flush?.();
      await sleep(timers, COMMIT_POLL_MS, signal);
    }
  }
}
