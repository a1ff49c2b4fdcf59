import { Buffer } from "node:buffer";
import type { Clock } from "../../../lib/base/mod.ts";
import type { Appender, Folder, ReadHandle } from "./folder.ts";

type Inode = {
  readonly number: number;
  readonly bornMs: number;
  bytes: Buffer;
  size: number;
  modifiedMs: number;
  changedMs: number;
  isLinked: boolean;
  openCount: number;
};

export type FileSystemTraits = {
  /** Resolution of the times of files. */
  readonly tickMs: number;
  readonly hasBirthTimes: boolean;
};

/** A folder as on ext4: a new file gets the lowest inode that has no name and is not open. */
export class MemoryFolder implements Folder {
  readonly path = "/simulated-logs";
  readonly #files = new Map<string, Inode>();
  readonly #inodes: Inode[] = [];
  readonly #folder: Inode;

  constructor(private readonly clock: Clock, private readonly traits: FileSystemTraits) {
    this.#folder = this.#allocate();
  }

  wall(): number {
    return Math.floor(this.clock.wall());
  }

  append(name: string): Appender {
    if (!this.#files.has(name)) {
      this.#files.set(name, this.#allocate());
      this.#touch(this.#folder);
    }
    const inode = this.#find(name);
    inode.openCount++;
    const write = (bytes: Uint8Array): void => {
      const size = inode.size + bytes.length;
      if (size > inode.bytes.length) inode.bytes = Buffer.concat([inode.bytes], 2 * size);
      inode.bytes.set(bytes, inode.size);
      inode.size = size;
      this.#touch(inode);
    };
    return { write, close: () => void inode.openCount-- };
  }

  read(name: string): Uint8Array {
    const { bytes, size } = this.#find(name);
    return Buffer.from(bytes.subarray(0, size));
  }

  rename(from: string, to: string): void {
    const inode = this.#find(from);
    if (this.#files.has(to)) this.remove(to);
    this.remove(from);
    inode.isLinked = true;
    this.#files.set(to, inode);
  }

  remove(name: string): void {
    Object.assign(this.#find(name), { isLinked: false, changedMs: this.#now });
    this.#files.delete(name);
    this.#touch(this.#folder);
  }

  truncate(name: string): void {
    this.#find(name).size = 0;
    this.#touch(this.#find(name));
  }

  copyTime(from: string, to: string): void {
    this.#find(to).modifiedMs = this.#find(from).modifiedMs;
  }

  names(): string[] {
    return [...this.#files.keys()];
  }

  stat(name: string): Deno.FileInfo {
    return this.#describe(name === "" ? this.#folder : this.#find(name));
  }

  open(name: string): ReadHandle {
    const inode = this.#find(name);
    let at = 0;
    inode.openCount++;
    return {
      statSync: () => this.#describe(inode),
      seekSync: (offset) => at = Number(offset),
      readSync(into) {
        if (at >= inode.size) return null;
        const count = inode.bytes.copy(into, 0, at, inode.size);
        at += count;
        return count;
      },
      close: () => void inode.openCount--,
    };
  }

  get #now(): number {
    return this.wall() - this.wall() % this.traits.tickMs;
  }

  #touch(inode: Inode): void {
    inode.modifiedMs = inode.changedMs = this.#now;
  }

  #find(name: string): Inode {
    const inode = this.#files.get(name);
    if (inode === undefined) throw new Deno.errors.NotFound(name);
    return inode;
  }

  #allocate(): Inode {
    const free = this.#inodes.findIndex((it) => !it.isLinked && it.openCount === 0);
    const index = free < 0 ? this.#inodes.length : free;
    return this.#inodes[index] = {
      number: index + 2,
      bornMs: this.#now,
      bytes: Buffer.alloc(0),
      size: 0,
      modifiedMs: this.#now,
      changedMs: this.#now,
      isLinked: true,
      openCount: 0,
    };
  }

  #describe(inode: Inode): Deno.FileInfo {
    return {
      isFile: inode !== this.#folder,
      isDirectory: inode === this.#folder,
      isSymlink: false,
      ino: inode.number,
      size: inode.size,
      nlink: Number(inode.isLinked),
      mtime: new Date(inode.modifiedMs),
      // Deno reports this time in whole seconds.
      ctime: new Date(inode.changedMs - inode.changedMs % 1_000),
      birthtime: this.traits.hasBirthTimes ? new Date(inode.bornMs) : null,
    } as Deno.FileInfo;
  }
}
