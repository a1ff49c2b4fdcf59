/** The working directory of a case, and the processes that run in it. */
import assert from "node:assert/strict";
import { Folder } from "./folder.ts";
import { Process, type Result } from "./process.ts";

const DESCRIBED_COMMANDS = 3;

export class Workspace extends Folder {
  readonly #processes: Process[] = [];

  private constructor(root: string, readonly command: readonly string[]) {
    super(root);
  }

  static async create(command: readonly string[]): Promise<Workspace> {
    return new Workspace((await Folder.below(undefined)).root, command);
  }

  /** `prefix` is a command that replaces itself with the program. */
  start(args: readonly string[], prefix: readonly string[] = []): Process {
    const process = new Process([...prefix, ...this.command], args, this.root);
    this.#processes.push(process);
    return process;
  }

  /** Runs the program to its end, with any exit code. */
  attempt(...args: readonly string[]): Promise<Result> {
    return this.start(args).wait();
  }

  /** Runs the program to its end, and throws unless it succeeds. */
  async run(...args: readonly string[]): Promise<Result> {
    const result = await this.attempt(...args);
    assert.equal(result.code, 0, `${args.join(" ")}: exit code ${result.code}`);
    return result;
  }

  /** Saves a pipeline, and returns the name of its file. */
  writePipeline(name: string, spec: object): string {
    const manifest = { apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name }, spec };
    this.write(`${name}.yaml`, JSON.stringify(manifest));
    return `${name}.yaml`;
  }

  /** The output of the last commands, and of the processes that still run. */
  describe(): string {
    const firstRecent = this.#processes.length - DESCRIBED_COMMANDS;
    return this.#processes
      .filter(({ code }, index) => code === undefined || index >= firstRecent)
      .map((process) => process.describe())
      .join("\n");
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#processes.map((process) => process.stop("SIGKILL")));
    await super[Symbol.asyncDispose]();
  }
}
