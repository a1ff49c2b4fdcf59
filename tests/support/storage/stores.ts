// The log and snapshot stores of a node on disks that a test can reopen: in a temporary directory or in
// memory.

import { join } from "@std/path";
import {
  KvLogStore,
  KvSnapshotStore,
  type LogStore,
  type SnapshotStore,
} from "../../../lib/cluster/storage/mod.ts";
import {
  MemoryLogDisk,
  MemoryLogStore,
  MemorySnapshotDisk,
  MemorySnapshotStore,
} from "./memory/mod.ts";
import { LogMarkFile } from "../../../lib/cluster/storage/log/log_mark_file.ts";

export type Stores = { readonly log: LogStore; readonly snapshots: SnapshotStore };

export interface Disk {
  open(): Promise<Stores>;
  /** Closes the stores of the last `open`. */
  close(): Promise<void>;
  /** Closes the stores and deletes the disk. */
  remove(): Promise<void>;
}

export type DiskKind = { readonly name: string; make(): Promise<Disk> };

class MemoryStores implements Disk {
  readonly #log = new MemoryLogDisk();
  readonly #snapshots = new MemorySnapshotDisk();

  open(): Promise<Stores> {
    const log = new MemoryLogStore(this.#log);
    return Promise.resolve({ log, snapshots: new MemorySnapshotStore(this.#snapshots) });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  remove(): Promise<void> {
    return Promise.resolve();
  }
}

/** The stores as files in `path`, without the other files of a data directory. */
export class KvStores implements Disk {
  #opened: { close(): void }[] = [];

  constructor(readonly path: string) {}

  async open(): Promise<Stores> {
    await this.close();
    const mark = this.#keep(new LogMarkFile(join(this.path, "log.mark")));
    const log = this.#keep(await Deno.openKv(join(this.path, "raft.kv")));
    const snapshots = this.#keep(await Deno.openKv(join(this.path, "snapshots.kv")));
    return { log: new KvLogStore(log, mark), snapshots: new KvSnapshotStore(snapshots) };
  }

  #keep<T extends { close(): void }>(resource: T): T {
    this.#opened.push(resource);
    return resource;
  }

  close(): Promise<void> {
    for (const resource of this.#opened.splice(0).reverse()) resource.close();
    return Promise.resolve();
  }

  async remove(): Promise<void> {
    await this.close();
    await Deno.remove(this.path, { recursive: true });
  }
}

export const DISKS: readonly DiskKind[] = [
  { name: "memory", make: () => Promise.resolve(new MemoryStores()) },
  { name: "kv", make: async () => new KvStores(await Deno.makeTempDir({ prefix: "conveyor-" })) },
];

/** Registers the test once per kind of disk. */
export function testOnEveryDisk(name: string, body: (disk: Disk) => Promise<void>): void {
  for (const kind of DISKS) {
    Deno.test(`${kind.name}: ${name}`, async () => {
      const disk = await kind.make();
      try {
        await body(disk);
      } finally {
        await disk.remove();
      }
    });
  }
}
