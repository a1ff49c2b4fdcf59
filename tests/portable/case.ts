/** A case of the portable suite, and what it can need. */
import { Workspace } from "./support/workspace.ts";

/** The program under test, and what its machine offers. */
export type Subject = {
  /** Starts the program in any folder. */
  readonly command: readonly string[];
  /** A folder on another drive than the temporary folder. */
  readonly drive?: string | undefined;
  /** A folder on a network share. */
  readonly share?: string | undefined;
};

const IS_WINDOWS = Deno.build.os === "windows";

const NEEDS = {
  "Windows": (): boolean => IS_WINDOWS,
  "a second drive (--drive)": ({ drive }: Subject): boolean => drive !== undefined,
  "a share (--share)": ({ share }: Subject): boolean => share !== undefined,
  "signals": (): boolean => !IS_WINDOWS,
  "ulimit": (): boolean => !IS_WINDOWS,
} as const;

export type Need = keyof typeof NEEDS;

export type Case = {
  readonly name: string;
  readonly needs?: Need;
  run(work: Workspace, subject: Subject): Promise<void>;
};

export function canRun({ needs }: Case, subject: Subject): boolean {
  return needs === undefined || NEEDS[needs](subject);
}

/** Runs a case in a new folder. Its error includes the output of the processes that it has started. */
export async function runCase({ run }: Case, subject: Subject): Promise<void> {
  await using work = await Workspace.create(subject.command);
  try {
    await run(work, subject);
  } catch (error) {
    const reason = error instanceof Error ? error.stack : String(error);
    throw new Error(`${reason}\n${work.describe()}`);
  }
}
