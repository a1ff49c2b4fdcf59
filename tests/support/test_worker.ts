import assert from "node:assert/strict";
import { NodeProcess } from "../../scripts/node_process.ts";
import { PROGRAM, type Program } from "../../scripts/program.ts";
import { withTimeout } from "./until.ts";

export type WorkerOptions = {
  readonly flags?: readonly string[];
  readonly program?: Program;
  readonly env?: Readonly<Record<string, string>>;
};

/** A data directory on which worker processes run, one after the other. Each selects its own ports. */
export class TestWorker {
  /** The node id of the last process that has started. */
  id = 0;
  #process: NodeProcess | undefined;

  constructor(
    readonly dataDir: string,
    private readonly peers: readonly string[],
    private readonly env: Readonly<Record<string, string>>,
  ) {}

  get process(): NodeProcess {
    assert.ok(this.#process, "the worker was never started");
    return this.#process;
  }

  spawn({ flags = [], program = PROGRAM, env }: WorkerOptions = {}): NodeProcess {
    const command = [
      ...program.command,
      "run",
      "--worker",
      `--peers=${this.peers}`,
      `--data-dir=${this.dataDir}`,
      "--http-addr=127.0.0.1:0",
      "--log-format=json",
      ...flags,
    ];
    return this.#process = NodeProcess.exec(command, { ...this.env, ...env }, program.cwd);
  }

  async start(options: WorkerOptions = {}): Promise<this> {
    const { node } = await withTimeout("a worker serves", this.spawn(options).event("serving"));
    this.id = Number(node);
    return this;
  }

  /** Fails unless the worker leaves its cluster. */
  async stop(): Promise<void> {
    const { code } = await withTimeout(`worker ${this.id} stops`, this.process.stop("SIGTERM"));
    assert.equal(code, 0, this.process.describe());
    await this.process.event("left the cluster");
  }

  async destroy(): Promise<void> {
    await this.dispose();
    await Deno.remove(this.dataDir, { recursive: true });
  }

  async dispose(): Promise<void> {
    await this.#process?.stop("SIGKILL");
  }
}
