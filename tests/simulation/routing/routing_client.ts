import type { Command } from "../../../lib/cluster/state/mod.ts";
import type { WriteResult } from "../clients/client.ts";
import { ClusterClient } from "../record_path/cluster_client.ts";
import { batchOf } from "../records/wire.ts";
import type { World } from "../world.ts";
import { keyOf, type RoutedRecord, type RoutingOracle } from "./oracle.ts";

const RETRY_MS = 100;

/** A client that repeats each call, on any node, until it has an answer. */
export abstract class RoutingClient extends ClusterClient {
  #lastNumber = 0;

  constructor(world: World, number: number, name: string, readonly oracle: RoutingOracle) {
    super(world, number, name);
  }

  /** `command` must be harmless if an earlier attempt is committed late. */
  protected async commit<C extends Command>(command: C): Promise<WriteResult<C>> {
    for (;;) {
      const process = this.pickProcess();
      const result = process && await this.write(process, command);
      if (result?.type === "done" || result?.type === "rejected") return result;
      await this.sleep(RETRY_MS);
    }
  }

  protected async push(sourceId: string, sinks: ReadonlySet<string>): Promise<void> {
    const number = ++this.#lastNumber;
    const record: RoutedRecord = { sourceId, number, sentAt: this.world.now, sinks };
    this.oracle.onSent(record);
    for (;;) {
      this.world.trace.note(`source pushes ${keyOf(record)}`);
      const pushed = await this.call(({ router }, signal) =>
        router.pushes.push([batchOf(sourceId, [number])], { signal, onBackpressure: () => {} })
      );
      const result = pushed.type === "answered" ? pushed.value.results[0]?.[0]?.result : undefined;
      if (result?.status === "rejected") return this.oracle.onRejected(record, result.reason);
      if (result !== undefined) return this.oracle.onAccepted(record);
      await this.sleep(RETRY_MS);
    }
  }
}
