/** The keys of one `dedupe` stage on a node. A key is stored only once its record is finished and is no dead letter. */
import { concatBytes, KIB, type Millis, Queue } from "../../base/mod.ts";
import type { KeyLimits, SharedKeys, TakeKey } from "../../steps/mod.ts";
import { ENTRY_BYTES, EntryWriter, readEntries } from "./key_entries.ts";
import { type KeyFile, type KeyFiles, nameFile } from "./key_files.ts";
import type { OpenBatches, Ticket } from "./open_batches.ts";

export type StageKeysOptions = KeyLimits & {
  readonly files: KeyFiles;
  readonly owner: Pick<KeyFile, "pipeline" | "createdRevision" | "scope" | "origin">;
  readonly batches: OpenBatches;
  /** Is called when there are keys for `store`. */
  readonly onPending: (keys: StageKeys) => void;
};

/** The keys of one call, and the batches that their records can be in. */
type Group = { readonly entries: Uint8Array; readonly tickets: readonly Ticket[] };

const READ_BYTES = 4 * KIB * ENTRY_BYTES;
/** A file takes keys for this part of `within`, so expired keys add as much to the disk. */
const FILE_SHARE = 1 / 4;
const MIN_FILE_MS: Millis = 60_000;

export class StageKeys implements SharedKeys {
  readonly #writer = new EntryWriter();
  readonly #groups = new Queue<Group>();
  #pendingBytes = 0;
  #groupCount = 0;
  /** The ids of dead letters, each with the number of the last group that can have its key. */
  readonly #dead = new Map<number, number>();
  /** The offset of the next unread entry, by the name of its file. */
  #offsets = new Map<string, number>();
  #readCount = -1;
  #file: KeyFile & { size: number } | undefined;

  constructor(private readonly options: StageKeysOptions) {}

  get hasPending(): boolean {
    return this.#groups.size > 0;
  }

  async readNew(take: TakeKey): Promise<void> {
    const { files } = this.options;
    if (this.#readCount === files.changeCount) return;
    const { changeCount } = files;
    const own = files.list().filter((it) => this.#isOwn(it));
    this.#offsets = new Map(own.map(({ name }) => [name, this.#offsets.get(name) ?? 0]));
    for (const { name, size } of own) {
      for (let at; (at = this.#offsets.get(name) ?? size) + ENTRY_BYTES <= size;) {
        const bytes = await files.read(name, at, Math.min(READ_BYTES, size - at));
        if (bytes.length < ENTRY_BYTES) break;
        readEntries(bytes, take);
        this.#offsets.set(name, at + bytes.length - bytes.length % ENTRY_BYTES);
      }
    }
    this.#readCount = changeCount;
  }

  add(key: Uint8Array, seenAt: Millis, id: number): void {
    this.#writer.add(key, seenAt, id);
  }

  endCall(): void {
    const entries = this.#writer.take();
    if (entries.length === 0) return;
    this.#groups.push({ entries, tickets: this.options.batches.list() });
    this.#groupCount++;
    this.#pendingBytes += entries.length;
    // The oldest groups are dropped, since a batch that never ends would keep all later ones in memory.
    while (this.#groups.size > 1 && this.#pendingBytes > this.#maxBytes) this.#shift();
    this.options.onPending(this);
  }

  onDeadLetter(id: number): void {
    if (this.hasPending) this.#dead.set(id, this.#groupCount + 1);
  }

  /** Appends the keys of finished records to a file. Returns that file, or undefined if there were none. */
  async store(wallMs: Millis): Promise<KeyFile | undefined> {
    const entries = this.#takeFinished();
    if (entries.length === 0) return undefined;
    const file = this.#fileAt(wallMs);
    this.#file = undefined;
    // The step has these keys already.
    if ((this.#offsets.get(file.name) ?? 0) === file.size) {
      this.#offsets.set(file.name, file.size + entries.length);
    }
    const size = await this.options.files.append(file.name, file.size, entries);
    this.#file = { ...file, size };
    return file;
  }

  /** Whether the file has so many keys that older files of this node have none that still count. */
  get isFileFull(): boolean {
    return (this.#file?.size ?? 0) >= this.#maxBytes;
  }

  get #maxBytes(): number {
    return this.options.maxKeys * ENTRY_BYTES;
  }

  #takeFinished(): Uint8Array {
    const parts: Uint8Array[] = [];
    for (let group: Group | undefined; (group = this.#groups.first) !== undefined;) {
      const fates = group.tickets.map(({ fate }) => fate);
      if (fates.includes("open")) break;
      if (!fates.includes("lost")) parts.push(this.#withoutDead(group.entries));
      this.#shift();
    }
    const firstCount = this.#groupCount - this.#groups.size + 1;
    for (const [id, count] of this.#dead) {
      if (count < firstCount || !this.hasPending) this.#dead.delete(id);
    }
    return concatBytes(parts);
  }

  #withoutDead(entries: Uint8Array): Uint8Array {
    if (this.#dead.size === 0) return entries;
    const alive = new EntryWriter();
    readEntries(entries, (key, seenAt, id) => {
      if (!this.#dead.has(id)) alive.add(key, seenAt, id);
    });
    return alive.take();
  }

  #shift(): void {
    this.#pendingBytes -= this.#groups.shift()?.entries.length ?? 0;
  }

  /** Each start gets a new file, since a crash can have cut the last entry of the one before. */
  #fileAt(wallMs: Millis): KeyFile & { readonly size: number } {
    const { owner, withinMs, files } = this.options;
    const spanMs = Math.max(MIN_FILE_MS, withinMs * FILE_SHARE);
    if (this.#file && wallMs < this.#file.startedAt + spanMs && !this.isFileFull) return this.#file;
    const last = files.list().findLast((it) => this.#isOwn(it) && it.origin === owner.origin);
    const startedAt = Math.max(Math.floor(wallMs), (last?.startedAt ?? 0) + 1);
    const expiresAt = Math.ceil(startedAt + spanMs + withinMs);
    return { ...nameFile({ ...owner, startedAt, expiresAt }), size: 0 };
  }

  #isOwn({ pipeline, createdRevision, scope }: KeyFile): boolean {
    const { owner } = this.options;
    return pipeline === owner.pipeline && createdRevision === owner.createdRevision &&
      scope === owner.scope;
  }
}
