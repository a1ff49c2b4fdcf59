import { dirname } from "../../base/paths/mod.ts";
import type { DatabaseSync } from "node:sqlite";
import { Semaphore } from "../../base/concurrency.ts";

type Shared = { readonly turn: Semaphore; openCount: number };

/** By identity. A transaction pauses for other work, and no sink of this process is to find the file locked then. */
const SHARED = new Map<string, Shared>();

/** An open database. SQLite goes on writing to a file that was deleted, so this class checks. */
export class DatabaseFile {
  readonly #shared: Shared;

  private constructor(
    private readonly database: DatabaseSync,
    private readonly paths: readonly string[],
    private readonly identity: string,
  ) {
    this.#shared = SHARED.get(identity) ?? { turn: new Semaphore(1), openCount: 0 };
    this.#shared.openCount++;
    SHARED.set(identity, this.#shared);
  }

  /** `writtenPath` leads to `path`, possibly through links. */
  static async open(path: string, writtenPath: string): Promise<DatabaseFile> {
    // Loaded when it is needed: a node without such a step saves the memory.
    const { DatabaseSync } = await import("node:sqlite");
    await Deno.mkdir(dirname(path), { recursive: true });
    let database: DatabaseSync | undefined;
    try {
      // Waiting for a lock would stop the node.
      database = new DatabaseSync(path, { timeout: 0 });
      // Without `fullfsync`, macOS leaves a commit in the cache of the drive.
      database.exec("pragma fullfsync = on; pragma journal_mode = wal; pragma synchronous = full");
      // The first read creates the log.
      database.exec("select count(*) from sqlite_schema");
      const paths = [writtenPath, `${path}-wal`];
      return new DatabaseFile(database, paths, await identify(paths));
    } catch (error) {
      database?.close();
      await checkWritable(dirname(path));
      throw error;
    }
  }

  /** Runs `body` without creating the file or changing its journal mode. A missing file has no tables. */
  static async inspect<T>(path: string, body: (database: DatabaseSync) => Promise<T>): Promise<T> {
    const { DatabaseSync } = await import("node:sqlite");
    const exists = await Deno.stat(path).then(() => true, () => false);
    const database = new DatabaseSync(exists ? path : ":memory:", { timeout: 0 });
    try {
      database.exec("pragma query_only = true");
      return await body(database);
    } finally {
      database.close();
    }
  }

  /** Whether the path still leads to the open file and its log. */
  async isAtPath(): Promise<boolean> {
    return await identify(this.paths).catch(() => undefined) === this.identity;
  }

  /** Commits unless `body` throws. */
  transaction<T>(body: (database: DatabaseSync) => Promise<T>): Promise<T> {
    return this.#shared.turn.run(async () => {
      this.database.prepare("begin immediate").run();
      try {
        const result = await body(this.database);
        this.database.prepare("commit").run();
        return result;
      } finally {
        // A constraint may have rolled it back already.
        if (this.database.isTransaction) this.database.exec("rollback");
      }
    });
  }

  /** For statements that only read. */
  read<T>(body: (database: DatabaseSync) => T): Promise<T> {
    return this.#shared.turn.run(() => Promise.resolve(body(this.database)));
  }

  close(): void {
    if (--this.#shared.openCount === 0) SHARED.delete(this.identity);
    try {
      // SQLite leaves this out for a file that was moved, which would lose what is in its log.
      this.database.exec("pragma wal_checkpoint(truncate)");
    } catch {
      // The log stays, and is read when the file is opened.
    }
    this.database.close();
  }
}

/** SQLite creates its log beside the database, and names no cause if it cannot. */
async function checkWritable(folder: string): Promise<void> {
  const error = await Deno.makeTempFile({ dir: folder, prefix: ".conveyor-" })
    .then((path) => Deno.remove(path), (error: NodeJS.ErrnoException) => error);
  if (!(error instanceof Deno.errors.PermissionDenied) && error?.code !== "EROFS") return;
  // Windows has no numbers for users.
  const user = Deno.uid() === null ? "this user" : `user ${Deno.uid()}`;
  throw new Deno.errors.PermissionDenied(
    `${user} cannot write to the folder ${folder}; make it writable, or run as its owner`,
  );
}

async function identify(paths: readonly string[]): Promise<string> {
  const files = await Promise.all(paths.map((path) => Deno.stat(path)));
  return files.map(({ dev, ino }) => `${dev}:${ino}`).join();
}
