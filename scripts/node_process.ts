/** A node in its own process, for tests and benchmarks. */
import { TextLineStream } from "./cluster/lines.ts";
import { nodeCommand, PROGRAM, type Program } from "./program.ts";

/** Loopback addresses with ports chosen by the system. */
const ANY_PORTS = ["listen", "raft", "http"].map((name) => `--${name}-addr=127.0.0.1:0`);

/** On other systems a node knows its user by a token, which the clients of tests do not send. */
const OWNER_ENV: Readonly<Record<string, string>> = Deno.build.os === "linux"
  ? {}
  : { CONVEYOR_SECURITY__INSECURE: "true" };

export type NodeOptions = {
  readonly dataDir: string;
  /** Additional flags, which override the defaults. */
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** For example `ip netns exec …`. It must replace itself with the node, so that signals arrive. */
  readonly commandPrefix?: readonly string[];
  /** Replaces the program under test. */
  readonly program?: Program;
};

export type LogEvent = {
  readonly level: string;
  readonly message: string;
  readonly [field: string]: unknown;
};

export type Exit = {
  readonly code: number;
  readonly signal: Deno.Signal | null;
  readonly log: readonly LogEvent[];
  /** Lines of stdout that are not log events. */
  readonly output: string;
  readonly errors: string;
};

export class NodeProcess {
  readonly log: LogEvent[] = [];
  readonly exited: Promise<Exit>;
  readonly #child: Deno.ChildProcess;
  #output = "";
  #errors = "";
  #hasExited = false;
  #listeners: (() => void)[] = [];

  private constructor(child: Deno.ChildProcess) {
    this.#child = child;
    this.exited = this.#readToExit();
  }

  /** Starts node 1 on loopback ports chosen by the system. */
  static start({ dataDir, flags = [], env, commandPrefix, program }: NodeOptions): NodeProcess {
    const allFlags = [...ANY_PORTS, "--data-dir", dataDir, ...flags];
    return NodeProcess.run(allFlags, env, commandPrefix, program);
  }

  /** Starts a node with additional flags, as `deno task start` does. */
  static run(
    flags: readonly string[],
    env: Readonly<Record<string, string>> = {},
    commandPrefix: readonly string[] = [],
    program: Program = PROGRAM,
  ): NodeProcess {
    const command = [...commandPrefix, ...nodeCommand(program), "--log-format", "json", ...flags];
    return NodeProcess.exec(command, { ...OWNER_ENV, ...env }, program.cwd);
  }

  /** Runs a whole command line, which must select the log format `json`. */
  static exec(
    [executable = "", ...args]: readonly string[],
    env: Readonly<Record<string, string>>,
    cwd: string = PROGRAM.cwd,
  ): NodeProcess {
    const command = new Deno.Command(executable, {
      args,
      cwd,
      env: { NO_COLOR: "1", ...env },
      stdin: "null",
      stdout: "piped",
      stderr: "piped",
    });
    return new NodeProcess(command.spawn());
  }

  get isRunning(): boolean {
    return !this.#hasExited;
  }

  get pid(): number {
    return this.#child.pid;
  }

  /** Waits for the first log event with `message`. Throws if the process exits without it. */
  async event(message: string | RegExp): Promise<LogEvent> {
    const matches = (event: LogEvent) =>
      typeof message === "string" ? event.message === message : message.test(event.message);
    for (;;) {
      const found = this.log.find(matches);
      if (found !== undefined) return found;
      if (this.#hasExited) {
        throw new Error(`the node exited without logging "${message}":\n${this.describe()}`);
      }
      await new Promise<void>((resolve) => this.#listeners.push(resolve));
    }
  }

  /** Waits until the node serves; returns its gRPC address. */
  async address(): Promise<string> {
    return String((await this.event("serving")).grpc);
  }

  signal(signal: Deno.Signal): void {
    try {
      if (!this.#hasExited) this.#child.kill(signal);
    } catch (error) {
      if (!(error instanceof TypeError)) throw error; // The process has already exited.
    }
  }

  /** Sends `signal` and waits until the process exits. */
  stop(signal: Deno.Signal = "SIGTERM"): Promise<Exit> {
    this.signal(signal);
    return this.exited;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop("SIGKILL");
  }

  /** All output so far, for error messages. */
  describe(): string {
    const events = this.log.map((event) => JSON.stringify(event));
    return [...events, this.#output, this.#errors].filter((part) => part !== "").join("\n");
  }

  async #readToExit(): Promise<Exit> {
    const streams = [this.#readOutput(), this.#readErrors()];
    const { code, signal } = await this.#child.status;
    await Promise.all(streams);
    this.#hasExited = true;
    this.#notify();
    return { code, signal, log: this.log, output: this.#output, errors: this.#errors };
  }

  async #readOutput(): Promise<void> {
    for await (const line of this.#child.stdout.pipeThrough(new TextLineStream())) {
      const event = parseEvent(line);
      if (event === undefined) this.#output += `${line}\n`;
      else this.log.push(event);
      this.#notify();
    }
  }

  async #readErrors(): Promise<void> {
    for await (const chunk of this.#child.stderr.pipeThrough(new TextDecoderStream())) {
      this.#errors += chunk;
    }
  }

  #notify(): void {
    for (const listener of this.#listeners.splice(0)) listener();
  }
}

function parseEvent(line: string): LogEvent | undefined {
  try {
    const event: unknown = JSON.parse(line);
    return isEvent(event) ? event : undefined;
  } catch {
    return undefined;
  }
}

function isEvent(value: unknown): value is LogEvent {
  return typeof value === "object" && value !== null && "level" in value && "message" in value;
}
