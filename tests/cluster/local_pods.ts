// Processes with the command line of the StatefulSet. Only addresses and the roots of paths differ from
// those in a pod.

import assert from "node:assert/strict";
import { dirname } from "@std/path";
import { NodeProcess } from "../../scripts/node_process.ts";
import { freeAddress } from "../../scripts/ports.ts";
import { PROGRAM } from "../../scripts/program.ts";
import type { TestAuthority } from "../support/certificates.ts";
import { MANIFEST_TEXT, parseManifests, resolvePod } from "../support/kubernetes.ts";
import { type CommandResult, runProgram } from "../support/nodes.ts";
import { retry } from "../support/until.ts";

export const TOKEN = "the-admin-token-of-this-test";

export class LocalPods implements AsyncDisposable {
  manifest = MANIFEST_TEXT;
  readonly #processes = new Map<number, NodeProcess>();
  /** By `ordinal:port`. */
  readonly #addresses = new Map<string, string>();

  constructor(private readonly dir: string, private readonly authority: TestAuthority) {}

  address(ordinal: number | string, port: number | string): string {
    const key = `${ordinal}:${port}`;
    if (!this.#addresses.has(key)) this.#addresses.set(key, freeAddress());
    return this.#addresses.get(key)!;
  }

  #localize(ordinal: number, text: string): string {
    return text
      .replace(/conveyor-(\d)\.conveyor-raft:(\d+)/g, (_, pod, port) => this.address(pod, port))
      .replace(/^0\.0\.0\.0:(\d+)/, (_, port) => this.address(ordinal, port))
      .replace(/(^|=)\//, `$1${this.dir}/pod-${ordinal}/`);
  }

  #env(ordinal: number): Record<string, string> {
    const { env } = resolvePod(ordinal, parseManifests(this.manifest));
    return Object.fromEntries(
      Object.entries(env).map(([name, value]) => [name, this.#localize(ordinal, value)]),
    );
  }

  async start(ordinal: number): Promise<NodeProcess> {
    const pod = resolvePod(ordinal, parseManifests(this.manifest));
    const { cert, key, ca } = await this.authority.node("conveyor");
    const secrets: [string, string][] = [
      ["/tls/tls.crt", await Deno.readTextFile(cert)],
      ["/tls/tls.key", await Deno.readTextFile(key)],
      ["/tls/ca.crt", await Deno.readTextFile(ca)],
      ["/admin/token", TOKEN],
    ];
    for (const [path, text] of [...pod.files, ...secrets]) {
      await Deno.mkdir(dirname(this.#localize(ordinal, path)), { recursive: true });
      await Deno.writeTextFile(this.#localize(ordinal, path), text);
    }
    await Deno.mkdir(this.#localize(ordinal, "/pipelines"), { recursive: true });
    // `NodeProcess.run` would add --node-id.
    const args = pod.args.map((arg) => this.#localize(ordinal, arg));
    const process = NodeProcess.exec([...PROGRAM.command, ...args], this.#env(ordinal));
    this.#processes.set(ordinal, process);
    return process;
  }

  /** Kills a pod and removes its volume, like `kubectl delete` of the pod and its claim. */
  async destroy(ordinal: number): Promise<void> {
    await this.#processes.get(ordinal)?.stop("SIGKILL");
    await Deno.remove(this.#localize(ordinal, "/data"), { recursive: true });
  }

  /** Runs a command like `kubectl exec`. The command connects to the pod's own node by default. */
  exec(ordinal: number, args: readonly string[]): Promise<CommandResult> {
    const env = { ...this.#env(ordinal), CONVEYOR_SERVER: this.address(ordinal, 50051) };
    return runProgram(args, { env });
  }

  /** Runs one line of the manual's procedure. */
  async follow(line: string): Promise<NodeProcess | undefined> {
    const exec = /^kubectl exec conveyor-(\d) -- conveyor-etl-router (.*)/.exec(line);
    const edit = /^sed -i 's\/(.*)\/(.*)\/' conveyor\.yaml$/.exec(line);
    const deletion = /^kubectl delete pvc\/data-conveyor-(\d) pod\/conveyor-\1$/.exec(line);
    if (exec !== null) {
      const ordinal = Number(exec[1]);
      const args = this.#localize(ordinal, exec[2]!).split(" ");
      await retry(line, async () => {
        const { code, stderr } = await this.exec(ordinal, args);
        assert.ok(code === 0 || /is not a member/.test(stderr), stderr);
      });
    } else if (edit !== null) {
      assert.ok(this.manifest.includes(edit[1]!), line);
      this.manifest = this.manifest.replace(edit[1]!, edit[2]!);
    } else if (deletion !== null) {
      await this.destroy(Number(deletion[1]));
      return await this.start(Number(deletion[1]));
    } else assert.match(line, /^kubectl apply -k \.$/);
    return undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#processes.values()].map((process) => process.stop("SIGKILL")));
  }
}
