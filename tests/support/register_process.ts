import { PROGRAM, ROOT } from "../../scripts/program.ts";
import { until, withTimeout } from "./until.ts";

/** A running `register`. */
export class RegisterProcess implements AsyncDisposable {
  readonly #child: Deno.ChildProcess;
  readonly #outputEnded: Promise<unknown>;
  #hasEnded = false;
  /** Standard output and error, also those of its command. */
  output = "";

  constructor(args: readonly string[], env: Record<string, string>, under: readonly string[] = []) {
    const [program = "", ...programArgs] = [...under, ...PROGRAM.command];
    this.#child = new Deno.Command(program, {
      args: [...programArgs, "register", "--interval=0.1", ...args],
      cwd: ROOT,
      env,
      stdin: "null",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    this.#child.status.then(() => this.#hasEnded = true);
    this.#outputEnded = Promise.all([this.#child.stdout, this.#child.stderr].map(async (stream) => {
      for await (const text of stream.pipeThrough(new TextDecoderStream())) this.output += text;
    }));
  }

  count(pattern: RegExp): number {
    return this.output.match(new RegExp(pattern, "g"))?.length ?? 0;
  }

  async waitFor(pattern: RegExp, count = 1): Promise<void> {
    const state = () => this.output;
    await until(`${pattern}`, () => this.count(pattern) >= count || undefined, { state });
  }

  signal(name: Deno.Signal): void {
    this.#child.kill(name);
  }

  async exitCode(): Promise<number> {
    await withTimeout("the end of register", this.#outputEnded, { state: () => this.output });
    return (await this.#child.status).code;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#hasEnded) this.signal("SIGTERM");
    await this.exitCode();
  }
}
