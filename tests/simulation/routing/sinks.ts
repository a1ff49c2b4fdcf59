import { Buffer } from "node:buffer";
import { status as Code } from "@grpc/grpc-js";
import { type Connect, ServiceCallError } from "../../../lib/engine/mod.ts";
import type { NodeProcess } from "../machine.ts";
import type { Random } from "../random.ts";
import { decodeWrites, encodeWritten } from "../records/wire.ts";
import type { World } from "../world.ts";
import { keyOf, type RoutedRecord, ROUTING_CHECKS, type RoutingOracle } from "./oracle.ts";
import type { Pod, SinkProcess } from "./pod.ts";

/** Answers the calls of the nodes: for pods, and for the sinks with a fixed address. */
export class Sinks {
  readonly #random: Random;

  constructor(
    private readonly world: World,
    private readonly oracle: RoutingOracle,
    private readonly pods: readonly Pod[],
  ) {
    this.#random = world.random("sinks");
  }

  connect(process: NodeProcess): Connect {
    const later = (task: () => void) => this.world.time.after(this.#random.between(1, 10), task);
    return ({ host }) => ({
      close: () => {},
      call: (path, request, _signal, serviceIds = []) =>
        new Promise((resolve, reject) => {
          later(() => {
            const records = path.endsWith("Batch") ? decodeWrites(request) : [];
            const isServed = this.#serve(
              host,
              serviceIds,
              records.map((it) => this.oracle.find(it)),
            );
            const response = records.length > 0 ? encodeWritten() : Buffer.alloc(0);
            const error = new ServiceCallError(Code.UNAVAILABLE, "simulated");
            later(() => process.run(() => isServed ? resolve(response) : reject(error)));
          });
        }),
    });
  }

  #serve(host: string, serviceIds: readonly string[], records: readonly RoutedRecord[]): boolean {
    const pod = this.pods.find((it) => it.host === host);
    if (pod === undefined) {
      for (const record of records) this.#writeAtFixedAddress(host, record);
      return true;
    }
    const { listener } = pod;
    if (listener === undefined) return false;
    if (listener.checksId && serviceIds.length > 0 && !serviceIds.includes(listener.serviceId)) {
      this.world.coverage.count("calls for another id refused");
      return false;
    }
    for (const record of records) this.#writeAtPod(listener, record);
    return true;
  }

  #writeAtFixedAddress(pipelineId: string, record: RoutedRecord): void {
    if (record.sinks.has(pipelineId)) return this.oracle.onArrived(record, pipelineId);
    this.world.fail(ROUTING_CHECKS.changes, `${keyOf(record)} enters pipeline ${pipelineId}`);
  }

  /** A process that ignores ids cannot be protected from records that were sent before it registered. */
  #writeAtPod({ name, checksId, registeredAt }: SinkProcess, record: RoutedRecord): void {
    const [wanted = ""] = record.sinks;
    if (wanted === name || (!checksId && record.sentAt < registeredAt)) {
      return this.oracle.onArrived(record, wanted);
    }
    this.world.fail(ROUTING_CHECKS.service, `${name} gets ${keyOf(record)}`);
  }
}
