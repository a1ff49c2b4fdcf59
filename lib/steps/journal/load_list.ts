/** The list of loads in memory, and how its changes reach the target. */
import type { Clock } from "../../base/mod.ts";
import type { LoadRow, LoadSession } from "../capabilities/target.ts";
import { LOAD, type Load } from "../loads.ts";
import { PermanentError, StepUnavailableError } from "../step_errors.ts";

/** Entries that hold only if the rows of their transaction are committed. */
export type ListChange = { readonly loads: readonly Load[]; readonly onStored: () => void };

export type ListOptions = {
  readonly id: string;
  /** Differs from that of every other run. */
  readonly runId: string;
  /** The table that gets the rows of files, for the user's queries. */
  readonly target: string;
  readonly clock: Clock;
};

/** The row that names the last write. It shows whether a commit without an answer has succeeded. */
const HEAD = "head";
const FORMAT = "v1";

export class LoadList {
  readonly #entries = new Map<string, Load>();
  readonly #unsaved = new Set<string>();
  #isCleared = false;
  #head: string | undefined;
  #writeCount = 0;
  /** The last write, until it is known whether it was committed. */
  #attempt: { readonly head: string; readonly confirm: () => void } | undefined;

  /** `stored`: the result of `LoadTable.read`. Throws PermanentError, unless the entries are to be cleared. */
  constructor(
    readonly options: ListOptions,
    stored: ReadonlyMap<string, string>,
    isFromStart: boolean,
  ) {
    this.#head = stored.get(HEAD);
    if (isFromStart) this.clear();
    else for (const load of decode(stored)) this.#entries.set(load.id, load);
  }

  get(id: string): Load | undefined {
    return this.#entries.get(id);
  }

  all(): Load[] {
    return [...this.#entries.values()];
  }

  ofKind<K extends Load["kind"]>(kind: K): Extract<Load, { kind: K }>[] {
    return this.all().filter((it): it is Extract<Load, { kind: K }> => it.kind === kind);
  }

  put(load: Load): void {
    if (JSON.stringify(load) === JSON.stringify(this.#entries.get(load.id))) return;
    this.#entries.set(load.id, load);
    this.#unsaved.add(load.id);
  }

  /** For a change whose rows are known to be in the target. */
  apply({ loads, onStored }: ListChange): void {
    for (const load of loads) this.put(load);
    onStored();
  }

  clear(): void {
    this.#entries.clear();
    this.#isCleared = true;
  }

  get isSaved(): boolean {
    return this.#unsaved.size === 0 && !this.#isCleared;
  }

  listUnsaved(): Load[] {
    return Array.from(this.#unsaved, (it) => this.#entries.get(it) as Load);
  }

  /** An entry that has changed since `listUnsaved` stays unsaved. */
  markSaved(loads: readonly Load[]): void {
    this.#isCleared = false;
    for (const load of loads) {
      if (this.#entries.get(load.id) === load) this.#unsaved.delete(load.id);
    }
  }

  get isInDoubt(): boolean {
    return this.#attempt !== undefined;
  }

  /** Locks the list. Returns true if a write that seemed to fail was committed. Throws PermanentError. */
  async resolve(session: LoadSession): Promise<boolean> {
    const head = await session.lock(this.options.id, HEAD);
    const isCommitted = head !== undefined && head === this.#attempt?.head;
    if (isCommitted) this.#attempt?.confirm();
    this.#attempt = undefined;
    if (head === this.#head) return isCommitted;
    throw new PermanentError(
      "another run has written to the list of loads, or the target was restored meanwhile; run the copy again",
    );
  }

  /** Writes the unsaved entries and a change. Call the result after the commit. */
  async write(session: LoadSession, findChange?: () => ListChange): Promise<() => void> {
    const { id, runId } = this.options;
    if (await this.resolve(session)) {
      throw new StepUnavailableError("a commit without an answer has succeeded");
    }
    const unsaved = this.listUnsaved();
    const { loads = [], onStored } = findChange?.() ?? {};
    const head = `${FORMAT} ${runId} ${++this.#writeCount}`;
    const rows = new Map([...unsaved, ...loads].map((load) => [load.id, this.#toRow(load)]));
    if (this.#isCleared) await session.clear(id);
    if (this.#isCleared || this.#head === undefined) {
      rows.set(HEAD, { ...this.#blankRow(), id: HEAD, kind: HEAD, content: head });
    } else await session.update(id, HEAD, head);
    await session.write(id, [...rows.values()]);
    const confirm = (): void => {
      if (this.#attempt?.head !== head) return;
      this.#attempt = undefined;
      this.#head = head;
      this.markSaved(unsaved);
      for (const load of loads) this.#entries.set(load.id, load);
      onStored?.();
    };
    this.#attempt = { head, confirm };
    return confirm;
  }

  #toRow(load: Load): LoadRow {
    const { id, kind, name, rows: rowCount } = load;
    const row = { ...this.#blankRow(), id, kind, name, rowCount, content: JSON.stringify(load) };
    if (load.kind === "file") return { ...row, sha256: load.digest ?? "" };
    if (load.kind !== "table") return row;
    return { ...row, target: load.target ?? "", cursor: load.position?.join(", ") ?? "" };
  }

  #blankRow(): Omit<LoadRow, "id" | "kind" | "content"> {
    const { target, clock } = this.options;
    return {
      target,
      name: "",
      sha256: "",
      cursor: "",
      rowCount: 0,
      time: new Date(clock.wall()).toISOString(),
    };
  }
}

function decode(stored: ReadonlyMap<string, string>): Load[] {
  try {
    if (stored.get(HEAD)?.startsWith(`${FORMAT} `) === false) throw new RangeError();
    return [...stored].flatMap(([id, content]) =>
      id === HEAD ? [] : LOAD.parse(JSON.parse(content))
    );
  } catch {
    throw new PermanentError(
      "table conveyor_loads has a row that was changed by hand, or written by a later version; " +
        "undo that, or run with --from-start",
    );
  }
}
