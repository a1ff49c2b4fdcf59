// A network for the nodes of a test: one network namespace per node, and a router between them that
// can drop packets. The test process always reaches every node.

import assert from "node:assert/strict";
import { fromFileUrl } from "@std/path";
import { TextLineStream } from "../../../scripts/cluster/lines.ts";
import type { NodeAddresses } from "../cluster.ts";
import { run, succeeds } from "../commands.ts";
import { needs } from "../needs/mod.ts";
import type { ProxyCommand } from "./tcp_proxy_main.ts";

/** Reserved for network tests by RFC 2544. */
const NETWORKS = ["198.18", "198.19"];

const [GRPC_PORT, RAFT_PORT] = [50_051, 50_052];

const PROXY_MAIN = fromFileUrl(new URL("tcp_proxy_main.ts", import.meta.url));
/** The proxy for node `id` listens on this port plus `id`. */
const PROXY_PORT = 40_000;

export class NetLab {
  readonly addresses: readonly NodeAddresses[];
  readonly ips: readonly string[];
  /** Address of this process for the nodes. */
  readonly hostIp: string;
  readonly router: string;
  readonly #prefix: string;
  /** Commands that remove the current iptables rules. */
  readonly #undo: string[][] = [];
  #proxies: ProxyProcess | undefined;
  #hasHadDropRules = false;
  /** By the rules that `heal` has removed. */
  #droppedPackets = 0;

  private constructor(prefix: string, network: string, size: number) {
    this.#prefix = prefix;
    this.router = `${prefix}-r`;
    this.hostIp = `${network}.2`;
    this.ips = Array.from({ length: size }, (_, i) => `${network}.${4 * (i + 1) + 2}`);
    this.addresses = this.ips.map((address, i) => ({
      grpc: `${address}:${GRPC_PORT}`,
      raft: `${address}:${RAFT_PORT}`,
      under: ["ip", "netns", "exec", this.#namespace(i + 1)],
    }));
  }

  static async make(size: number): Promise<NetLab> {
    const [network, prefix] = await NetLab.#link();
    const lab = new NetLab(prefix, network, size);
    try {
      for (let id = 1; id <= size; id++) await lab.#addNode(id, network);
      return lab;
    } catch (error) {
      await lab.close();
      throw error;
    }
  }

  /** Creates the router and its link to this process on an unused network. */
  static async #link(): Promise<[network: string, prefix: string]> {
    for (let left = 20;; left--) {
      const third = Math.floor(Math.random() * 256);
      const network = `${NETWORKS[left % NETWORKS.length]}.${third}`;
      const prefix = `cv${crypto.randomUUID().slice(0, 6)}`;
      const router = `${prefix}-r`;
      try {
        await run("ip", "netns", "add", router);
        await run(
          "ip",
          "link",
          "add",
          prefix,
          "type",
          "veth",
          "peer",
          "name",
          "uplink",
          "netns",
          router,
        );
        await run("ip", "addr", "add", `${network}.2/30`, "dev", prefix);
        await run("ip", "link", "set", prefix, "up");
        await run("ip", "-n", router, "addr", "add", `${network}.1/30`, "dev", "uplink");
        await run("ip", "-n", router, "link", "set", "uplink", "up");
        await run("ip", "-n", router, "link", "set", "lo", "up");
        // Fails if another test uses this network.
        await run("ip", "route", "add", `${network}.0/24`, "via", `${network}.1`);
        const forward = "echo 1 > /proc/sys/net/ipv4/ip_forward";
        await run("ip", "netns", "exec", router, "sh", "-c", forward);
        return [network, prefix];
      } catch (error) {
        await succeeds("ip", "netns", "del", router);
        if (left === 0) throw error;
      }
    }
  }

  async #addNode(id: number, network: string): Promise<void> {
    const namespace = this.#namespace(id);
    const port = `node${id}`;
    const [gate, own] = [`${network}.${4 * id + 1}`, `${network}.${4 * id + 2}`];
    await run("ip", "netns", "add", namespace);
    const ends = [
      port,
      "netns",
      this.router,
      "type",
      "veth",
      "peer",
      "name",
      "eth0",
      "netns",
      namespace,
    ];
    await run("ip", "link", "add", ...ends);
    await run("ip", "-n", this.router, "addr", "add", `${gate}/30`, "dev", port);
    await run("ip", "-n", this.router, "link", "set", port, "up");
    await run("ip", "-n", namespace, "addr", "add", `${own}/30`, "dev", "eth0");
    await run("ip", "-n", namespace, "link", "set", "eth0", "up");
    await run("ip", "-n", namespace, "link", "set", "lo", "up");
    await run("ip", "-n", namespace, "route", "add", "default", "via", gate);
  }

  /** Drops all packets from node `from` to node `to`. */
  async dropLink(from: number, to: number): Promise<void> {
    await this.#filter(from, to, []);
  }

  /** Drops all packets between two groups of nodes. */
  async partition(side: readonly number[], other: readonly number[]): Promise<void> {
    for (const one of side) {
      for (const two of other) {
        await this.dropLink(one, two);
        await this.dropLink(two, one);
      }
    }
  }

  /** Drops packets between all nodes with this probability. */
  async dropPackets(probability: number): Promise<void> {
    const ids = this.ips.map((_, i) => i + 1);
    for (const from of ids) {
      for (const to of ids) if (from !== to) await this.#filter(from, to, atRandom(probability));
    }
  }

  async #filter(from: number, to: number, match: readonly string[]): Promise<void> {
    this.#hasHadDropRules = true;
    const source = ["-s", this.#address(from)];
    const target = ["-d", this.#address(to)];
    // The router does not forward a connection with a proxy: it ends there, whichever node has dialled.
    const paths = this.#proxies === undefined ? [["FORWARD", ...source, ...target]] : [
      ["INPUT", ...source, "-p", "tcp", "--dport", String(PROXY_PORT + to)],
      ["OUTPUT", ...target, "-p", "tcp", "--sport", String(PROXY_PORT + from)],
    ];
    for (const path of paths) await this.#iptables("filter", [...path, ...match, "-j", "DROP"]);
  }

  /**
   * Redirects new connections between Raft ports through proxies in the router.
   */
  async startProxies(): Promise<void> {
    const ids = this.ips.map((_, i) => i + 1);
    const targets = ids.map((id) => `${PROXY_PORT + id}=${this.#address(id)}:${RAFT_PORT}`);
    this.#proxies = await ProxyProcess.start(this.router, targets);
    for (const from of ids) {
      for (const to of ids) if (from !== to) await this.#redirect(from, to);
    }
    // `heal` keeps these rules.
    this.#undo.length = 0;
  }

  async controlProxies(command: ProxyCommand): Promise<void> {
    if (this.#proxies === undefined) throw new Error("call startProxies first");
    await this.#proxies.send(command);
  }

  async #redirect(from: number, to: number): Promise<void> {
    const what = ["-p", "tcp", "-s", this.#address(from), "-d", this.#address(to)];
    const port = ["--dport", String(RAFT_PORT)];
    await this.#iptables("nat", ["PREROUTING", ...what, ...port, ...redirectTo(PROXY_PORT + to)]);
  }

  async #iptables(table: string, rule: readonly string[]): Promise<void> {
    const base = ["netns", "exec", this.router, "iptables", "-w", "-t", table];
    await run("ip", ...base, "-A", ...rule);
    this.#undo.push([...base, "-D", ...rule]);
  }

  async countDroppedPackets(): Promise<number> {
    return this.#droppedPackets + await this.#countMatches("filter");
  }

  /** Throws unless the kernel has dropped packets, or passed connections to the proxies, as it was asked to. */
  async assertFaultsStruck(): Promise<void> {
    if (this.#proxies !== undefined) {
      assert.ok(await this.#countMatches("nat") > 0, "no connection has passed a proxy");
    }
    if (this.#proxies === undefined || this.#hasHadDropRules) {
      assert.ok(await this.countDroppedPackets() > 0, "no packet was dropped");
    }
  }

  async #countMatches(table: string): Promise<number> {
    const rules = await run("ip", "netns", "exec", this.router, "iptables-save", "-c", "-t", table);
    return rules.matchAll(/^\[(\d+):/gm).reduce((sum, [, packets]) => sum + Number(packets), 0);
  }

  /** Removes all packet loss. */
  async heal(): Promise<void> {
    this.#droppedPackets = await this.countDroppedPackets();
    for (const command of this.#undo.splice(0).reverse()) await run("ip", ...command);
  }

  async close(): Promise<void> {
    await this.#proxies?.close();
    for (let id = 1; id <= this.ips.length; id++) {
      await succeeds("ip", "netns", "del", this.#namespace(id));
    }
    await succeeds("ip", "netns", "del", this.router);
  }

  #namespace(id: number): string {
    return `${this.#prefix}-${id}`;
  }

  #address(id: number): string {
    const address = this.ips[id - 1];
    if (address === undefined) throw new Error(`no node ${id} in this network`);
    return address;
  }
}

/** Options of an iptables rule that matches packets at random. */
function atRandom(probability: number): string[] {
  return ["-m", "statistic", "--mode", "random", "--probability", String(probability)];
}

function redirectTo(port: number): string[] {
  return ["-j", "REDIRECT", "--to-ports", String(port)];
}

/** The process with the proxies, in the network namespace of the router. */
class ProxyProcess {
  readonly #child: Deno.ChildProcess;
  readonly #commands: WritableStreamDefaultWriter<Uint8Array>;
  readonly #answers: ReadableStreamDefaultReader<string>;

  private constructor(child: Deno.ChildProcess) {
    this.#child = child;
    this.#commands = child.stdin.getWriter();
    this.#answers = child.stdout.pipeThrough(new TextLineStream()).getReader();
  }

  static async start(router: string, targets: readonly string[]): Promise<ProxyProcess> {
    const program = [Deno.execPath(), "run", "--quiet", "--allow-net", PROXY_MAIN, ...targets];
    const proxies = new ProxyProcess(
      new Deno.Command("ip", {
        args: ["netns", "exec", router, ...program],
        stdin: "piped",
        stdout: "piped",
      }).spawn(),
    );
    await proxies.#answer();
    return proxies;
  }

  async send(command: ProxyCommand): Promise<void> {
    await this.#commands.write(new TextEncoder().encode(`${JSON.stringify(command)}\n`));
    await this.#answer();
  }

  async close(): Promise<void> {
    await this.#commands.close();
    while (!(await this.#answers.read()).done);
    await this.#child.status;
  }

  async #answer(): Promise<void> {
    const { done } = await this.#answers.read();
    if (done) throw new Error("the proxy process has ended");
  }
}

/** Runs `body` with a network for `size` nodes. Throws if no fault has struck. */
export async function withNetLab(
  size: number,
  body: (lab: NetLab) => Promise<void>,
): Promise<void> {
  await needs("network-faults");
  const lab = await NetLab.make(size);
  try {
    await body(lab);
    await lab.assertFaultsStruck();
  } finally {
    await lab.close();
  }
}
