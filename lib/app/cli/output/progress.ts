import type { Io } from "../io.ts";

/** A line in the terminal that is replaced as work goes on. Without a terminal it shows nothing. */
export class ProgressLine {
  #length = 0;

  constructor(private readonly io: Pick<Io, "err" | "isTerminal">) {}

  show(text: string): void {
    if (!this.io.isTerminal) return;
    this.io.err(`\r${text.padEnd(this.#length)}`);
    this.#length = text.length;
  }

  clear(): void {
    if (this.#length === 0) return;
    this.io.err(`\r${" ".repeat(this.#length)}\r`);
    this.#length = 0;
  }
}
