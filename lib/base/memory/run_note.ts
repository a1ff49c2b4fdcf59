/** What a run of a node leaves for the next start, since a crash cannot report itself. */
import * as z from "zod";

const STARTED = z.object({ id: z.string(), revision: z.number(), isAlone: z.boolean() });
const BLOCKED = z.object({ id: z.string(), revision: z.number(), limitBytes: z.number() });

const RUN_NOTE = z.object({
  /** False after an orderly stop. */
  isRunning: z.boolean(),
  /** Whether the node was close to its memory limit at the last check. */
  isTight: z.boolean(),
  /** Processes that the kernel had killed in the cgroup before this run. */
  killCount: z.number(),
  /** Crashes in a row for lack of memory. */
  crashCount: z.number(),
  /** The last pipeline that has had its trial. */
  started: STARTED.optional(),
  blocked: z.array(BLOCKED).readonly(),
});

export type RunNote = z.output<typeof RUN_NOTE>;
export type Started = z.output<typeof STARTED>;
export type BlockedPipeline = z.output<typeof BLOCKED>;

/** The note only decides how carefully a node starts, so errors are ignored, and nothing is synced. */
export function openRunNotes(
  path: string,
): { read(): RunNote | undefined; write(note: RunNote | undefined): void } {
  return {
    read(): RunNote | undefined {
      try {
        return RUN_NOTE.parse(JSON.parse(Deno.readTextFileSync(path)));
      } catch {
        return undefined;
      }
    },
    write(note: RunNote | undefined): void {
      try {
        if (note === undefined) return Deno.removeSync(path);
        // The kernel can kill the process within a write.
        Deno.writeTextFileSync(`${path}.new`, JSON.stringify(note), { mode: 0o600 });
        Deno.renameSync(`${path}.new`, path);
      } catch {
        // The stores report a full or failing disk.
      }
    },
  };
}

/** Returns the note of a new run, and the pipeline that is to have the first trial. */
export function afterEnd(
  earlier: RunNote | undefined,
  killCount: number,
  limitBytes: number,
): { readonly note: RunNote; readonly suspectId?: string | undefined } {
  const blocked = earlier?.blocked.filter((it) => it.limitBytes >= limitBytes) ?? [];
  const note: RunNote = { isRunning: true, isTight: false, killCount, crashCount: 0, blocked };
  if (!earlier?.isRunning || !(earlier.isTight || killCount > earlier.killCount)) return { note };
  const { started, crashCount } = earlier;
  if (!started?.isAlone) {
    return { note: { ...note, crashCount: crashCount + 1 }, suspectId: started?.id };
  }
  const { id, revision } = started;
  const others = blocked.filter((it) => it.id !== id);
  return { note: { ...note, crashCount, blocked: [...others, { id, revision, limitBytes }] } };
}
