// Generates what happens to a folder of CSV files between two runs.

import { gzipSync } from "node:zlib";
import { join } from "@std/path";
import type { Random } from "../../../simulation/random.ts";
import type { Contents, Row } from "../model.ts";
import { Deck } from "./deck.ts";

const EVENTS = [
  "arrive",
  "arrive cut",
  "grow",
  "rename",
  "deliver again",
  "compress",
  "copy",
  "remove",
] as const;

type InputFile = {
  name: string;
  text: string;
  /** The backup of the target has all its rows, so it may be removed. */
  isSafe: boolean;
  /** Further rows would make it overlap its copy. */
  hasCopy: boolean;
};

export class FolderHistory {
  readonly #files = new Set<InputFile>();
  readonly #rows: Row[] = [];
  readonly #events: Deck<typeof EVENTS[number]>;
  /** The files whose upload has stopped before the end. */
  #cutFiles: { file: InputFile; rows: Row[] }[] = [];
  /** Set before a restore of the target, after which a file is known only by its name or its whole content. */
  #changes: Map<InputFile, "grow" | "rename"> | undefined;
  #count = 0;

  constructor(private readonly random: Random, private readonly folder: string) {
    this.#events = new Deck(random, EVENTS);
  }

  /** Each row of a complete file, also of a removed one. The table has no key, so a repeat shows. */
  get contents(): Contents {
    const columns = [{ name: "id" }, { name: "note" }];
    return { name: "sales", key: [], hasCursor: false, columns, rows: [...this.#rows] };
  }

  get badFiles(): string[] {
    return this.#cutFiles.map(({ file }) => file.name);
  }

  async setUp(): Promise<void> {
    await Deno.mkdir(this.folder);
    await this.#grow(this.#newFile());
  }

  startDay(endsWithRestore: boolean): void {
    this.#changes = endsWithRestore ? new Map() : undefined;
  }

  /** Returns a line for the log. */
  async change(): Promise<string> {
    const event = this.#events.draw();
    if (event === "arrive") return `${event} ${await this.#grow(this.#newFile())}`;
    if (event === "arrive cut") return `${event} ${await this.#arriveCut()}`;
    const fitting = [...this.#files].filter((it) => {
      if (event === "grow") return !it.hasCopy && this.#changes?.get(it) !== "rename";
      if (event === "rename") return this.#changes?.get(it) !== "grow";
      if (event === "compress") return it.name.endsWith(".csv");
      return event !== "remove" || it.isSafe;
    });
    if (fitting.length === 0) return await this.change();
    const file = this.random.pick(fitting);
    const line = `${event} ${file.name}`;
    const path = join(this.folder, file.name);
    if (event === "grow" || event === "rename") this.#changes?.set(file, event);
    switch (event) {
      case "grow":
        await this.#grow(file);
        return line;
      case "rename":
        file.name = this.#newName(file.name.endsWith(".gz"));
        await Deno.rename(path, join(this.folder, file.name));
        return `${line} to ${file.name}`;
      case "deliver again":
      case "compress":
        await Deno.remove(path);
        if (event === "compress") file.name += ".gz";
        await this.#save(file);
        return line;
      case "copy":
        file.hasCopy = true;
        return `${line} to ${await this.#grow({ ...file, name: this.#newName() }, 0)}`;
      case "remove":
        await Deno.remove(path);
        this.#files.delete(file);
        return line;
    }
  }

  /** Adds enough rows for a job to be interrupted between two writes. */
  async addMany(): Promise<void> {
    await this.#grow(this.#newFile(), 12_000);
  }

  async completeUploads(): Promise<void> {
    for (const { file, rows } of this.#cutFiles.splice(0)) await this.#publish(file, rows);
  }

  noteBackup(): void {
    for (const file of this.#files) file.isSafe = true;
  }

  #newName(isCompressed = false): string {
    return `${this.random.pick(["a", "m", "z"])}${this.#count++}.csv${isCompressed ? ".gz" : ""}`;
  }

  #newFile(isCompressed = false): InputFile {
    return { name: this.#newName(isCompressed), text: "id,note\n", isSafe: false, hasCopy: false };
  }

  #append(file: InputFile, count: number): Row[] {
    return Array.from({ length: count }, () => {
      const id = String(this.#count++);
      file.text += `${id},note ${id}\n`;
      return { id, note: `note ${id}` };
    });
  }

  async #grow(file: InputFile, count = this.random.integer(1, 5)): Promise<string> {
    await this.#publish(file, this.#append(file, count));
    return file.name;
  }

  async #publish(file: InputFile, rows: readonly Row[]): Promise<void> {
    for (const row of rows) this.#rows.push(row);
    file.isSafe = false;
    this.#files.add(file);
    await this.#save(file);
  }

  async #arriveCut(): Promise<string> {
    const file = this.#newFile(true);
    this.#cutFiles.push({ file, rows: this.#append(file, 200) });
    await Deno.writeFile(join(this.folder, file.name), gzipSync(file.text).subarray(0, -20));
    return file.name;
  }

  #save({ name, text }: InputFile): Promise<void> {
    const bytes = name.endsWith(".gz") ? gzipSync(text) : new TextEncoder().encode(text);
    return Deno.writeFile(join(this.folder, name), bytes);
  }
}
