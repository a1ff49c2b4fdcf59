/** A folder of logs, as its writers and the source use it. */

export type Appender = { write(bytes: Uint8Array): void; close(): void };

export type ReadHandle = Pick<Deno.FsFile, "statSync" | "seekSync" | "readSync" | "close">;

export interface Folder {
  readonly path: string;
  /** The time that a file would get now. */
  wall(): number;
  /** Creates the file if it is missing. */
  append(name: string): Appender;
  read(name: string): Uint8Array;
  rename(from: string, to: string): void;
  remove(name: string): void;
  truncate(name: string): void;
  copyTime(from: string, to: string): void;
  names(): string[];
  /** The name "" is the folder. Throws NotFound, as does `open`. */
  stat(name: string): Deno.FileInfo;
  open(name: string): ReadHandle;
}

/** `interceptCalls` replaces these. */
const { statSync, openSync, readDirSync } = Deno;

export class RealFolder implements Folder {
  constructor(readonly path: string) {}

  wall(): number {
    return Date.now();
  }

  append(name: string): Appender {
    const file = openSync(this.#at(name), { append: true, create: true });
    return { write: (bytes) => void file.writeSync(bytes), close: () => file.close() };
  }

  read(name: string): Uint8Array {
    return Deno.readFileSync(this.#at(name));
  }

  rename(from: string, to: string): void {
    Deno.renameSync(this.#at(from), this.#at(to));
  }

  remove(name: string): void {
    Deno.removeSync(this.#at(name));
  }

  truncate(name: string): void {
    Deno.truncateSync(this.#at(name));
  }

  copyTime(from: string, to: string): void {
    const time = this.stat(from).mtime!;
    Deno.utimeSync(this.#at(to), time, time);
  }

  names(): string[] {
    return Array.from(readDirSync(this.path), ({ name }) => name).sort();
  }

  stat(name: string): Deno.FileInfo {
    return statSync(this.#at(name));
  }

  open(name: string): ReadHandle {
    return openSync(this.#at(name));
  }

  #at(name: string): string {
    return `${this.path}/${name}`;
  }
}
