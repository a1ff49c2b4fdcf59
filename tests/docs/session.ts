/** A reader at a terminal: carries out the steps of a page in an empty folder of its own. */
import { dirname, join } from "@std/path";
import { freeAddress } from "../../scripts/ports.ts";
import manifest from "../../deno.json" with { type: "json" };
import { PROGRAM, ROOT } from "../../scripts/program.ts";

/** The tasks that run one program, without the commands that only fill Deno's cache. */
const TASKS = Object.entries(manifest.tasks)
  .map(([name, { command }]) => ({ name, command: command.replace(/^.*deno cache [^&]*&& /, "") }))
  .filter(({ command }) => /^deno run [^&]*$/.test(command));

/** What readers type for the program and for Deno, as scripts that are found first. */
const SHIMS = {
  "conveyor-etl-router": (program: string) => `ROUTER_STARTED_AS=$0 exec ${program} "$@"`,
  // `npx -y deno@VERSION task NAME` runs in the repository, in place of the reader's folder.
  npx: (_program: string, deno: string) =>
    `export INIT_CWD="$PWD"; shift 3; name=$1; shift; case $name in\n${
      TASKS.map(({ name, command }) => `${name}) exec ${inRoot(command, deno)} "$@" ;;`).join("\n")
    }\nesac`,
} as const;

/** The command of a task, from another folder. */
function inRoot(command: string, deno: string): string {
  return command.replace(/^deno run/, `"${deno}" run --config "${ROOT}/deno.json"`)
    .replace("$(cat ", `$(cat "${ROOT}"/`)
    .replace(/ ([\w/]+\.ts)/, ` "${ROOT}/$1"`);
}

/** Default addresses, which pages name, and the setting that a node takes each from. */
const DEFAULTS = {
  "127.0.0.1:50051": "CONVEYOR_NODE__LISTEN_ADDR",
  "127.0.0.1:50052": "CONVEYOR_NODE__RAFT_ADDR",
  "127.0.0.1:9090": "CONVEYOR_HTTP__LISTEN_ADDR",
} as const;

const DIG_SERVER = /@(127\.0\.0\.1) -p (\d+)/g;
const ADDRESS = /127\.0\.0\.1:\d{4,5}/g;
const COMMAND_MS = 60_000;

export class Session {
  readonly #ports = new Map<string, string>();
  readonly #background: Deno.ChildProcess[] = [];
  /** Of commands that have left a process running with `&`. */
  readonly #groups: number[] = [];
  readonly #env: Record<string, string>;

  private constructor(readonly dir: string) {
    for (const address of Object.keys(DEFAULTS)) this.#ports.set(address, freeAddress());
    const settings = Object.entries(DEFAULTS).map(([address, variable]) => {
      return [variable, this.#ports.get(address) ?? ""];
    });
    this.#env = {
      ...Object.fromEntries(settings),
      CONVEYOR_NODE__DATA_DIR: join(dir, "work", "data"),
      CONVEYOR_SERVER: this.#ports.get("127.0.0.1:50051") ?? "",
      PATH: `${join(dir, "bin")}:${Deno.env.get("PATH")}`,
      // A busy machine would otherwise cause elections.
      CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS: "1500",
      NO_COLOR: "1",
    };
  }

  static async open(): Promise<Session> {
    const dir = await Deno.makeTempDir({ prefix: "conveyor-docs-" });
    await Deno.mkdir(join(dir, "bin"));
    await Deno.mkdir(join(dir, "work"));
    const program = PROGRAM.command.map((word) => word === "main.ts" ? join(ROOT, word) : word);
    const words = program.map((word) => `'${word}'`).join(" ");
    for (const [name, script] of Object.entries(SHIMS)) {
      const text = `#!/bin/sh\n${script(words, Deno.execPath())}\n`;
      await Deno.writeTextFile(join(dir, "bin", name), text, { mode: 0o755 });
    }
    return new Session(dir);
  }

  async save(name: string, text: string): Promise<void> {
    const path = join(this.dir, "work", name);
    await Deno.mkdir(dirname(path), { recursive: true });
    await Deno.writeTextFile(path, this.#outgoing(text));
  }

  /** The lines that a command prints, on either stream. */
  async run(command: string): Promise<string[]> {
    return (await this.runForCode(command)).lines;
  }

  /** Runs a command, and returns its exit code and output. */
  async runForCode(command: string): Promise<{ readonly code: number; readonly lines: string[] }> {
    const [, name, value = ""] = /^export (\w+)=([\w.,:]+)$/.exec(this.#outgoing(command)) ?? [];
    if (name !== undefined) this.#env[name] = value;
    const child = this.#spawn(`( ${this.#outgoing(command)} ) 2>&1`);
    if (command.includes(" & ")) this.#groups.push(child.pid);
    const timer = setTimeout(() => signalGroup(child.pid, "SIGKILL"), COMMAND_MS);
    const { code, stdout } = await child.output();
    clearTimeout(timer);
    return { code, lines: this.#lines(new TextDecoder().decode(stdout)) };
  }

  /** Starts a command that goes on, and gives what it has printed once `isReady` says so. */
  async start(command: string, isReady: (lines: string[]) => boolean): Promise<string[]> {
    const child = this.#spawn(`exec 2>&1; ${this.#outgoing(command)}`);
    this.#background.push(child);
    let text = "";
    const reader = child.stdout.pipeThrough(new TextDecoderStream()).getReader();
    const timer = setTimeout(() => void reader.cancel(), COMMAND_MS);
    for (;;) {
      const { done, value } = await reader.read();
      text += value ?? "";
      const lines = this.#lines(text);
      if (done || isReady(lines)) {
        clearTimeout(timer);
        if (!done) void this.#drain(reader);
        return lines;
      }
    }
  }

  async close(): Promise<void> {
    for (const group of this.#groups) signalGroup(group, "SIGKILL");
    for (const child of this.#background) {
      signalGroup(child.pid, "SIGTERM");
      await child.status;
    }
    await Deno.remove(this.dir, { recursive: true });
  }

  async #drain(reader: ReadableStreamDefaultReader<string>): Promise<void> {
    while (!(await reader.read()).done);
  }

  /** In a process group of its own, so that everything it started can be stopped. */
  #spawn(script: string): Deno.ChildProcess {
    return new Deno.Command("setsid", {
      args: ["bash", "-c", script],
      cwd: join(this.dir, "work"),
      env: this.#env,
      stdin: "null",
      stdout: "piped",
      stderr: "null",
    }).spawn();
  }

  #lines(output: string): string[] {
    let text = output.replaceAll(this.dir + "/work", "").replace(/^Task .*\n/gm, "");
    for (const [page, real] of this.#ports) text = text.replaceAll(real, page);
    return text === "" ? [] : text.replace(/\n$/, "").split("\n");
  }

  /** With free ports in place of those that the page names. */
  #outgoing(text: string): string {
    return text.replace(ADDRESS, (address) => {
      const known = this.#ports.get(address) ?? freeAddress();
      this.#ports.set(address, known);
      return known;
    }).replace(DIG_SERVER, (all, host, port) => {
      const known = this.#ports.get(`${host}:${port}`);
      return known === undefined ? all : `@${known.replace(":", " -p ")}`;
    });
  }
}

function signalGroup(pid: number, signal: Deno.Signal): void {
  try {
    Deno.kill(-pid, signal);
  } catch {
    // It has ended by itself.
  }
}
