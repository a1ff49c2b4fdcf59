/** The parts of the contract of sources in which records can be lost without an error. */
import assert from "node:assert/strict";
import { STEP_LIMITS } from "../../../lib/base/mod.ts";
import { patchValue } from "../../simulation/mutants/mutant.ts";
import { until } from "../../support/until.ts";
import { ResumingSource } from "./resuming_source.ts";

/** The input of a source, with the records `{ id }`. */
export type Input = {
  readonly options: object;
  add(id: number): Promise<unknown> | void;
};

export type VanishingInput = Input & {
  /** Removes all unread records. */
  vanish(): Promise<unknown> | void;
  /** After an `error`, the source reads no more. docs/guarantees.md lists the sources with `none`. */
  readonly report: { readonly kind: "notice" | "error"; readonly text: RegExp } | {
    readonly kind: "none";
  };
};

export type TransactionalInput = Input & {
  /** Adds a record in a new transaction, and returns its commit. */
  begin(id: number): Promise<() => Promise<unknown>>;
};

export async function checkVanishedInput(
  name: string,
  input: VanishingInput,
  folder: string,
): Promise<void> {
  await using source = new ResumingSource(name, input.options, folder);
  await input.add(0);
  source.start();
  await source.waitFor(0);
  // A stop during the first read of a source of changes can repeat rows.
  await input.add(1);
  await source.waitFor(1);
  await source.stop();
  await input.add(2);
  await source.readUpTo(2);
  assert.deepEqual([...source.notices], [], "a restart alone leaves no notice");

  for (const id of [3, 4]) await input.add(id);
  await input.vanish();
  await input.add(5);
  const { report } = input;
  if (report.kind === "error") {
    // A retry must not pass the gap either.
    for (let attempt = 0; attempt < 2; attempt++) {
      await assert.rejects(source.readUpTo(5), report.text);
    }
    return assert.deepEqual(source.ids, [0, 1, 2]);
  }
  await source.readUpTo(5);
  const notices = [...source.notices.values()];
  if (report.kind === "notice") assert.match(notices.join("\n"), report.text);

  source.notices.clear();
  await input.add(6);
  await source.readUpTo(6);
  assert.deepEqual(source.ids, [0, 1, 2, 5, 6]);
  assert.deepEqual([...source.notices], [], "a dismissed notice does not return");
}

/** A lower id is committed after a higher one: during the first read, and after a restart. */
export async function checkLateCommit(
  name: string,
  input: TransactionalInput,
  folder: string,
): Promise<void> {
  await using source = new ResumingSource(name, input.options, folder);
  using patches = new DisposableStack();
  // A source shows its wait only after this time.
  patches.defer(patchValue(STEP_LIMITS, "slowCallMs", 200));
  for (const late of [1, 4]) {
    const commit = await input.begin(late);
    try {
      await input.add(late + 1);
      source.start();
      await until(
        "the source waits for the transaction, or has passed it",
        () => source.isWaitingForTransaction || source.has(late + 1) || undefined,
      );
    } finally {
      await commit();
    }
    await source.waitFor(late + 1);
    await input.add(late + 2);
    await source.waitFor(late + 2);
    await source.stop();
  }
  assert.deepEqual(source.ids.toSorted(), [1, 2, 3, 4, 5, 6]);
}

/** Checks a source that numbers by time after a crash, which loses the position of its last record. */
export async function checkNewNumbers(name: string, input: Input, folder: string): Promise<void> {
  await using source = new ResumingSource(name, input.options, folder);
  await input.add(1);
  await source.readUpTo(1);
  const { committed } = source;
  await input.add(2);
  await source.readUpTo(2);
  const lostNumber = source.committed!.sequence;
  source.committed = committed;
  source.ids.length = 0;
  await source.readUpTo(2);
  assert.deepEqual(source.ids, [2]);
  assert.ok(source.committed!.sequence > lostNumber);
}
