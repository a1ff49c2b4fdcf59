/** A temporary folder. Its methods take and return relative paths with `/` on every system. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { retry } from "../../support/until.ts";

export class Folder {
  constructor(readonly root: string) {}

  /** The name has a space and an umlaut, as the folders of many users have. */
  static async below(parent: string | undefined): Promise<Folder> {
    const dir = parent === undefined ? {} : { dir: parent };
    return new Folder(await Deno.makeTempDir({ ...dir, prefix: "conveyor für " }));
  }

  /** The absolute path, as the system writes it. */
  path(name: string): string {
    return join(this.root, name);
  }

  has(name: string): boolean {
    return existsSync(this.path(name));
  }

  write(name: string, text: string): void {
    Deno.mkdirSync(dirname(this.path(name)), { recursive: true });
    Deno.writeTextFileSync(this.path(name), text);
  }

  append(name: string, text: string): void {
    Deno.writeTextFileSync(this.path(name), text, { append: true });
  }

  read(name: string): string {
    return Deno.readTextFileSync(this.path(name));
  }

  /** The complete lines of a file that can be missing, or be written at this moment. */
  lines(name: string): string[] {
    return this.has(name) ? this.read(name).split(/\r?\n/).slice(0, -1) : [];
  }

  /** All files below a folder, sorted. */
  list(folder: string): string[] {
    if (!this.has(folder)) return [];
    return [...Deno.readDirSync(this.path(folder))].flatMap(({ name, isDirectory }) =>
      isDirectory ? this.list(`${folder}/${name}`) : [`${folder}/${name}`]
    ).sort();
  }

  /** The `id` of each row of a SQLite table, sorted. */
  selectIds(database: string, table: string): unknown[] {
    const connection = new DatabaseSync(this.path(database), { readOnly: true });
    try {
      return connection.prepare(`select id from ${table} order by id`).all().map(({ id }) => id);
    } finally {
      connection.close();
    }
  }

  /** Windows releases the files of a killed process after a delay. */
  [Symbol.asyncDispose](): Promise<void> {
    return retry(`removing ${this.root}`, () => Deno.remove(this.root, { recursive: true }));
  }
}
