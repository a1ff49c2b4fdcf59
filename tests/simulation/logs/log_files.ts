import { gzipSync } from "node:zlib";
import type { Clock } from "../../../lib/base/mod.ts";
import type { Folder } from "./folder.ts";
import type { PendingDelay } from "./pending_delay.ts";

/** A process. It yields the time until its next step. */
export type Steps = Generator<number, void>;

/** The content that a log had between two rotations. Times are monotonic. */
export type Generation = {
  readonly index: number;
  readonly bornAt: number;
  rotatedAt?: number;
  /** When its last form has left the folder. */
  goneAt?: number;
  /** Without `.gz`. */
  name: string;
  isCompressed: boolean;
  writerCount: number;
  size: number;
  /** Set once it is copied for a truncation. Later bytes are in no rotated file. */
  copiedSize?: number;
};

const CALL_MS = 0.05;
const WAIT_MS = 20;

/** The files of one log, and what has happened to each. */
export class LogFiles {
  readonly name: string;
  readonly generations: Generation[] = [];

  constructor(
    readonly stem: string,
    readonly folder: Folder,
    private readonly clock: Clock,
    readonly delay: PendingDelay,
  ) {
    this.name = `${stem}.log`;
    this.#create();
  }

  get current(): Generation {
    return this.generations.at(-1)!;
  }

  /** The oldest first. */
  rotated(): string[] {
    return this.generations.filter((it) => it.name !== this.name && it.goneAt === undefined)
      .map(({ name }) => name);
  }

  nextDate(): string {
    return new Date(Date.UTC(2026, 11, 20 + this.current.index)).toISOString();
  }

  *replaceLog(to: string | undefined): Steps {
    this.current.rotatedAt = this.clock.monotonic();
    yield* to === undefined ? this.remove(this.name) : this.rename(this.name, to);
    yield* this.delay.wait("new file");
    this.#create();
    yield CALL_MS;
  }

  *copyAndTruncate(to: string): Steps {
    const old = this.current;
    old.copiedSize = old.size;
    yield* this.#write(to, this.folder.read(this.name));
    yield* this.delay.wait("truncation");
    this.folder.truncate(this.name);
    Object.assign(old, { name: to, rotatedAt: this.clock.monotonic(), writerCount: 0 });
    this.#create();
    yield CALL_MS;
  }

  *rename(from: string, to: string): Steps {
    const file = this.#find(from);
    if (file === undefined) return;
    const suffix = file.isCompressed ? ".gz" : "";
    this.folder.rename(from + suffix, to + suffix);
    file.name = to;
    yield CALL_MS;
  }

  *remove(name: string): Steps {
    const file = this.#find(name);
    if (file === undefined) return;
    while (file.writerCount > 0) yield WAIT_MS;
    this.folder.remove(file.isCompressed ? `${name}.gz` : name);
    file.goneAt = this.clock.monotonic();
    yield CALL_MS;
  }

  *compress(name: string, how: { readonly keepsTime?: boolean; readonly through?: string }): Steps {
    const file = this.#find(name);
    if (file === undefined || file.isCompressed) return;
    while (file.writerCount > 0) yield WAIT_MS;
    yield* this.#write(how.through ?? `${name}.gz`, gzipSync(this.folder.read(name), { level: 1 }));
    if (how.through) this.folder.rename(how.through, `${name}.gz`);
    if (how.keepsTime) this.folder.copyTime(name, `${name}.gz`);
    yield CALL_MS;
    this.folder.remove(name);
    file.isCompressed = true;
    yield CALL_MS;
  }

  *#write(name: string, bytes: Uint8Array): Steps {
    const file = this.folder.append(name);
    const half = bytes.length >> 1;
    for (const part of [bytes.subarray(0, half), bytes.subarray(half)]) {
      yield CALL_MS;
      file.write(part);
    }
    file.close();
    yield CALL_MS;
  }

  #find(name: string): Generation | undefined {
    return this.generations.find((it) => it.name === name && it.goneAt === undefined);
  }

  #create(): void {
    this.folder.append(this.name).close();
    this.generations.push({
      index: this.generations.length,
      bornAt: this.clock.monotonic(),
      name: this.name,
      isCompressed: false,
      writerCount: 0,
      size: 0,
    });
  }
}
