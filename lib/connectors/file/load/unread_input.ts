import { NO_BYTES } from "../../../base/mod.ts";
import { type FileState, readState } from "../../../formats/files/open_file.ts";
import type { Progress, ResumePoint, SourceContext } from "../../../steps/step.ts";
import {
  decodeUnread,
  encodeFilePosition,
  encodeListed,
  type FilePosition,
  isUnfinished,
  TRAILING_BYTES,
  type Unread,
  withoutUnread,
  withPending,
} from "../file_position.ts";

/** Keeps in the position of a partition whether its file has unread records, and reports their loss. */
export class UnreadInput {
  #position: Uint8Array;

  constructor(
    private readonly partition: number,
    from: ResumePoint | undefined,
    private readonly context: SourceContext,
    private readonly progress: Progress | undefined,
  ) {
    this.#position = from?.position ?? NO_BYTES;
  }

  get exists(): boolean {
    return isUnfinished(this.#position);
  }

  get file(): Unread {
    return decodeUnread(this.#position);
  }

  /** Whether a file of this size lacks some of it. */
  isCutAt(size: number): boolean {
    return this.exists && size + TRAILING_BYTES < this.file.size;
  }

  /** Whether its file still exists, and is not `current`: the source has got another path. */
  async isElsewhere(current?: string): Promise<boolean> {
    const { name } = this.file;
    if (name === undefined || name === current) return false;
    return await readState(name).catch(() => undefined) !== undefined;
  }

  onListed(state: FileState, more: string): void {
    this.#mark(encodeListed(state, more));
  }

  /** `since: latest` has skipped the file up to here. */
  onSkipped(position: FilePosition): void {
    this.#mark(encodeFilePosition({ ...position, base: -BigInt(position.mark.offset) }));
  }

  /** The records up to `last` may have to wait for room. */
  beforePush(last: ResumePoint, more: string): void {
    this.#mark(withPending(this.#position, last, more));
  }

  afterPush({ position }: ResumePoint): void {
    this.#position = position;
  }

  /** Nothing is left to read. */
  clear(): void {
    if (this.exists) this.#mark(withoutUnread(this.#position, false));
  }

  /** The position keeps its place, so a file that comes back is resumed. */
  async reportVanished(message: string): Promise<void> {
    await this.context.status.report({
      kind: "vanished",
      key: `${this.partition} ${this.file.key}`,
      text: message,
    });
    this.#mark(withoutUnread(this.#position, true));
  }

  #mark(position: Uint8Array): void {
    this.#position = position;
    this.progress?.mark(position);
  }
}
