/** Starts the processes of the example in order of their dependencies and appends to the log. */
import { join } from "@std/path";
import { loadManifests } from "../../lib/model/manifest/mod.ts";
import { MANIFEST_STEPS } from "../../lib/engine/catalog/mod.ts";
import { freeAddress } from "../ports.ts";
import { UsageError } from "../usage_error.ts";
import { Child, type Command } from "./child.ts";
import { type Options, PARTITIONS, type SidecarId, SIDECARS } from "./command_line.ts";
import { appendOrders, createLog } from "./log.ts";
import * as programs from "./programs.ts";
import { formatTotals } from "./summary.ts";

const PIPELINE = "paid-orders";
const ANY_PORT = "127.0.0.1:0";

/** The addresses of the services in the manifests, by name. */
function endpointsOf(dir: string): ReadonlyMap<string, string> {
  const files = [...Deno.readDirSync(dir)].filter(({ name }) => name.endsWith(".yaml"))
    .map(({ name }) => ({ name, content: Deno.readTextFileSync(join(dir, name)) }));
  const spec = loadManifests(files, MANIFEST_STEPS).pipelines
    .find(({ spec }) => spec.id === PIPELINE)?.spec;
  if (spec === undefined) {
    throw new UsageError(
      `${dir}: no valid manifest of pipeline ${PIPELINE}; run task cli validate`,
    );
  }
  const deadLetters = {
    name: spec.deadLetter?.serviceName ?? "",
    endpoint: spec.deadLetter?.endpoint,
  };
  return new Map([...spec.stages, deadLetters].map(({ name, endpoint }) => [
    name,
    `${endpoint?.host}:${endpoint?.port}`,
  ]));
}

/** The committed offset of each partition, from the output of the source. */
function offsetsIn(lines: readonly string[]): number[] | undefined {
  const initial = lines.map((line) => /^resuming after (.*)/.exec(line)?.[1]).find(Boolean);
  const offsets = initial?.split(", ").map(Number);
  for (const line of lines) {
    const [, partition, offset] = /^partition (\d+): committed (\d+)$/.exec(line) ?? [];
    if (offsets !== undefined && offset !== undefined) offsets[Number(partition)] = Number(offset);
  }
  return offsets;
}

export class Example {
  /** Whether all records are processed. */
  isComplete = false;
  readonly #children: Child[] = [];
  #isStopping = false;

  constructor(private readonly options: Options) {}

  /** With `--stay` it runs until `stopped` resolves. */
  async run(stopped: Promise<void>): Promise<void> {
    const { dir, manifests, stay, killedSidecar } = this.options;
    await Deno.mkdir(dir, { recursive: true });
    const server = this.options.server ?? await this.#startNode();
    const apply = this.#start("apply", programs.apply(manifests, server));
    if (await apply.exited !== 0) throw new Error(`cannot apply the manifests in ${manifests}`);

    const endpoints = endpointsOf(manifests);
    const secondMask = await this.#startServices(endpoints);
    // Fixed ports, because a restarted sidecar must have the same address.
    const addresses = new Map(SIDECARS.map((id) => [id, freeAddress()]));
    await createLog(dir, PARTITIONS);
    const source = this.#start(
      "orders",
      programs.source({
        listen: endpoints.get("orders") ?? ANY_PORT,
        server,
        sidecar: addresses.get("sidecar-a") ?? ANY_PORT,
        source: "orders",
        pipeline: PIPELINE,
        log: dir,
        partitions: PARTITIONS,
      }),
    );
    await source.waitForLine("listening", /^listening on (\S+)/);
    const withAddress = (name: string) => `${name}@${endpoints.get(name)}`;
    const services: Readonly<Record<SidecarId, readonly string[]>> = {
      "sidecar-a": [`source:${withAddress("orders")}`, `transform:${withAddress("paid-only")}`],
      "sidecar-b": [`transform:mask@${secondMask}`, `sink:${withAddress("warehouse")}`],
      "sidecar-c": [`transform:${withAddress("mask")}`],
    };
    const startSidecar = (id: SidecarId) =>
      this.#startListening(
        id,
        programs.sidecar(id, addresses.get(id) ?? ANY_PORT, server, services[id]),
      );
    // The sidecar of the source starts last: its first assignment then has targets for all stages.
    for (const id of SIDECARS.toReversed()) {
      await startSidecar(id);
      await this.#find(id).waitForLine("its first assignment", /^(runs version)/);
    }
    for (const id of SIDECARS) {
      const complete = /^(runs version (?!.* nowhere).*)/;
      await this.#find(id).waitForLine("its complete assignment", complete);
    }
    await this.#processRecords(source, async (appendRest) => {
      if (killedSidecar === undefined) return await appendRest();
      await this.#find(killedSidecar).stop("SIGKILL");
      this.#find(killedSidecar).print("killed");
      const lineCount = source.lines.length;
      await appendRest();
      if (!this.options.restart) return;
      await source.waitFor(
        "its first retry",
        (lines) =>
          lines.slice(lineCount).some((line) => line.includes("retrying")) ||
          this.#isCommitted(lines),
      );
      await startSidecar(killedSidecar);
    });
    this.isComplete = true;
    if (stay) await stopped;
    await this.stop();
    console.log(`\n${formatTotals(this.#children.toReversed())}`);
    const offsets = offsetsIn(source.lines)?.map((offset, i) => `${i}: ${offset}`);
    console.log(`\ncommitted offsets of orders by partition: ${offsets?.join(", ")}`);
    console.log(`log, warehouse and dead letters: ${dir}`);
  }

  /** Stops all programs, senders before their receivers. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    for (const child of this.#children.toReversed()) await child.stop();
  }

  #start(name: string, command: Command): Child {
    if (this.#isStopping) throw new Error("stopped");
    const child = new Child(name, command);
    this.#children.push(child);
    return child;
  }

  async #startListening(name: string, command: Command): Promise<string> {
    return await this.#start(name, command).waitForLine("listening", /^listening on (\S+)/);
  }

  #find(name: string): Child {
    const child = this.#children.find((one) => one.name === name);
    if (child === undefined) throw new Error(`${name} is not started`);
    return child;
  }

  #startNode(): Promise<string> {
    const child = this.#start("node", programs.node(join(this.options.dir, "node")));
    return child.waitForLine("serving", / serving .*\bgrpc=(\S+)/);
  }

  /** Returns the address of the second mask service, which is not in the manifests. */
  async #startServices(endpoints: ReadonlyMap<string, string>): Promise<string> {
    const { dir } = this.options;
    const addressOf = (name: string) => endpoints.get(name) ?? ANY_PORT;
    const python = await programs.hasPython();
    if (!python) {
      console.log("mask runs in TypeScript: python3 with grpcio and grpcio-tools is not installed");
    }
    const mask = python ? programs.maskInPython : programs.mask;
    const sinks = ["warehouse", "dead-letters"].map((name) =>
      this.#startListening(name, programs.sink(addressOf(name), join(dir, `${name}.jsonl`)))
    );
    const [secondMask] = await Promise.all([
      this.#startListening("mask (2)", programs.mask(ANY_PORT)),
      this.#startListening(python ? "mask (python)" : "mask", mask(addressOf("mask"))),
      this.#startListening("paid-only", programs.filter(addressOf("paid-only"))),
      ...sinks,
    ]);
    return secondMask;
  }

  /**
   * Appends half of the orders to the log. After the first commit `halfway` appends the rest. Resolves
   * when the source has committed all of them.
   */
  async #processRecords(
    source: Child,
    halfway: (appendRest: () => Promise<void>) => Promise<void>,
  ): Promise<void> {
    const { dir, recordsPerPartition } = this.options;
    const initialOffsets = await source.waitFor("resuming", offsetsIn);
    const from = Math.max(...initialOffsets);
    const half = from + Math.floor(Math.max(recordsPerPartition - from, 0) / 2);
    await appendOrders(dir, PARTITIONS, 1, half);
    const appendRest = () => appendOrders(dir, PARTITIONS, half + 1, recordsPerPartition);
    if (half === from) {
      await appendRest();
    } else {
      await source.waitFor(
        "its first commit",
        (lines) => offsetsIn(lines)?.join() !== initialOffsets.join() || undefined,
      );
      await halfway(appendRest);
    }
    await source.waitFor("its last commit", (lines) => this.#isCommitted(lines));
  }

  /** Returns true or undefined, as `waitFor` expects. */
  #isCommitted(lines: readonly string[]): true | undefined {
    const { recordsPerPartition } = this.options;
    return offsetsIn(lines)?.every((offset) => offset >= recordsPerPartition) || undefined;
  }
}
