// The program under test as a process, with a client, and other commands.

import { loadProtos } from "../../lib/api/grpc/rpc/protos.ts";
import { type NodeOptions, NodeProcess } from "../../scripts/node_process.ts";
import { BINARY, PROGRAM, ROOT } from "../../scripts/program.ts";
import type { ListServicesResponse__Output } from "../../proto/gen/conveyor_etl/registry/ListServicesResponse.ts";
import type { RegisterRequest } from "../../proto/gen/conveyor_etl/registry/RegisterRequest.ts";
import type { RegisterResponse__Output } from "../../proto/gen/conveyor_etl/registry/RegisterResponse.ts";
import type { VersionInfo } from "../../lib/app/cli/mod.ts";
import { GrpcClient } from "./grpc_client.ts";
import { needs, UnmetNeed } from "./needs/mod.ts";
import { makeTempFolder } from "./temp_folder.ts";
import { withTimeout } from "./until.ts";

export { ROOT };
export const PROTOS = loadProtos();

/** Runs `body` with a temporary directory. */
export async function withTempDir<T>(body: (dir: string) => Promise<T>): Promise<T> {
  const dir = await makeTempFolder("conveyor-e2e-");
  try {
    return await body(dir);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

/** A running node with a connected client. */
export class TestNode extends GrpcClient {
  private constructor(readonly process: NodeProcess, readonly address: string) {
    super(address);
  }

  static async start(options: NodeOptions): Promise<TestNode> {
    const process = NodeProcess.start(options);
    const address = await withTimeout("the node serves", process.address(), {
      state: () => process.describe(),
    });
    return new TestNode(process, address);
  }

  /** Kills the process. */
  async crash(): Promise<void> {
    await this.process.stop("SIGKILL");
    this.close();
  }

  /** Shuts the node down. Throws if the exit code is not 0. Windows can only kill a process. */
  async stop(): Promise<void> {
    await needs("signals");
    const { code } = await withTimeout("the node stops", this.process.stop());
    this.close();
    if (code !== 0) throw new Error(`exit code ${code}:\n${this.process.describe()}`);
  }

  register(request: RegisterRequest): Promise<RegisterResponse__Output> {
    return this.call(PROTOS.registry.Register, request);
  }

  /** Registers as another process does, through a connection of its own. */
  async registerApart(request: RegisterRequest): Promise<RegisterResponse__Output> {
    using client = new GrpcClient(this.address);
    return await client.call(PROTOS.registry.Register, request);
  }

  /** Lists all services, also unhealthy ones. */
  list(): Promise<ListServicesResponse__Output> {
    return this.call(PROTOS.registry.ListServices, { include_unhealthy: true });
  }

  async ids(): Promise<string[]> {
    const { services } = await this.list();
    return services.map(({ identity }) => identity?.service_id ?? "");
  }
}

type SharedOptions = Omit<NodeOptions, "dataDir">;

/** Runs `body` with a new node. Errors include the node's log. */
export function withNode(
  body: (node: TestNode, dataDir: string) => Promise<void>,
  options: SharedOptions = {},
): Promise<void> {
  return withTempDir(async (dataDir) => {
    const node = await TestNode.start({ ...options, dataDir });
    try {
      await runWithLog(node, body(node, dataDir));
    } finally {
      await node.crash();
    }
  });
}

async function runWithLog(node: TestNode, test: Promise<void>): Promise<void> {
  try {
    await test;
  } catch (error) {
    throw new Error(`${error}\n\nThe node's log:\n${node.process.describe()}`, { cause: error });
  }
}

/**
 * Returns a function that registers tests which share one node. The first test starts the node, the
 * last one stops it. Tests use ids of their own, since they see what others have left behind.
 */
export function testsWithSharedNode(
  options: SharedOptions = {},
): (name: string, body: (node: TestNode) => Promise<void>) => void {
  let shared: { readonly node: TestNode; readonly dataDir: string } | undefined;
  let remainingTests = 0;
  return (name, body) => {
    remainingTests++;
    Deno.test(name, async () => {
      if (shared === undefined) {
        const dataDir = await makeTempFolder("conveyor-e2e-");
        shared = { node: await TestNode.start({ ...options, dataDir }), dataDir };
      }
      const { node, dataDir } = shared;
      try {
        await runWithLog(node, body(node));
      } finally {
        if (--remainingTests === 0) {
          await node.crash();
          await Deno.remove(dataDir, { recursive: true });
        }
      }
    });
  };
}

/** Whether a log event reports that a shutdown did not wait for unfinished calls. */
export function isForcedClose({ message }: { readonly message: string }): boolean {
  return message === "closing connections with unfinished calls";
}

export type CommandResult = {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
};

type CommandOptions = { readonly env?: Readonly<Record<string, string>>; readonly cwd?: string };

/** Runs a command and waits for its end. */
export async function runCommand(
  [program = "", ...args]: readonly string[],
  { env = {}, cwd = ROOT }: CommandOptions = {},
): Promise<CommandResult> {
  const { code, stdout, stderr } = await new Deno.Command(program, {
    args,
    cwd,
    env: { NO_COLOR: "1", ...env },
    stdin: "null",
  }).output();
  const decoder = new TextDecoder();
  return { code, stdout: decoder.decode(stdout), stderr: decoder.decode(stderr) };
}

/** Runs `deno`, by default in the repository. */
export function runDeno(
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  return runCommand([Deno.execPath(), ...args], options);
}

/** Runs the program under test, which is the source code or a binary. */
export function runProgram(
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  return runCommand([...PROGRAM.command, ...args], { cwd: PROGRAM.cwd, ...options });
}

/** Returns the version information of the binary under test; undefined for source code. */
export async function binaryInfo(): Promise<VersionInfo | undefined> {
  if (BINARY === undefined) return undefined;
  const { stdout } = await runCommand([BINARY, "version", "-o", "json"]);
  return JSON.parse(stdout) as VersionInfo;
}

/** Registers a test of traces, which a binary supports only if it was built with `--traces`. */
export function testTraces(name: string, body: () => Promise<void>): void {
  Deno.test(name, async () => {
    if ((await binaryInfo())?.traces ?? true) return await body();
    throw new UnmetNeed("a binary built with --traces");
  });
}
