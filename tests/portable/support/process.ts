/** Runs the program under test, and collects its output. */
import { withTimeout } from "../../support/until.ts";

export type Result = { readonly code: number; readonly stdout: string; readonly stderr: string };

const DESCRIBED_LINES = 25;

export class Process {
  stdout = "";
  stderr = "";
  /** Undefined while the process runs. */
  code: number | undefined;
  readonly #child: Deno.ChildProcess;
  readonly #args: readonly string[];
  readonly #ended: Promise<Result>;

  constructor([program = "", ...first]: readonly string[], args: readonly string[], cwd: string) {
    this.#args = args;
    this.#child = new Deno.Command(program, {
      args: [...first, ...args],
      cwd,
      env: { NO_COLOR: "1" },
      stdin: "null",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    this.#ended = this.#readToEnd();
  }

  wait(): Promise<Result> {
    return withTimeout(`the end of ${this.#args.join(" ")}`, this.#ended);
  }

  /** Windows has only SIGKILL. */
  stop(signal: "SIGKILL" | "SIGTERM"): Promise<Result> {
    try {
      if (this.code === undefined) this.#child.kill(signal);
    } catch (error) {
      // The process has ended, and its output is still being read.
      if (!(error instanceof TypeError)) throw error;
    }
    return this.wait();
  }

  describe(): string {
    const lines = `${this.stdout}${this.stderr}`.trimEnd().split("\n").slice(-DESCRIBED_LINES);
    const state = this.code === undefined ? "running" : `exit code ${this.code}`;
    return [`$ ${this.#args.join(" ")}`, ...lines, `(${state})`].join("\n");
  }

  async #readToEnd(): Promise<Result> {
    const [{ code }] = await Promise.all([
      this.#child.status,
      this.#read("stdout"),
      this.#read("stderr"),
    ]);
    this.code = code;
    return { code, stdout: this.stdout, stderr: this.stderr };
  }

  async #read(name: "stdout" | "stderr"): Promise<void> {
    for await (const text of this.#child[name].pipeThrough(new TextDecoderStream())) {
      this[name] += text;
    }
  }
}
