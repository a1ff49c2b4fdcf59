import type { Revision } from "../../../lib/base/mod.ts";
import type { ClaimPartitions, CommitPartitionOffsets } from "../../../lib/cluster/state/mod.ts";
import { Client } from "../clients/client.ts";
import type { Ledger } from "../ledger.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";

/** Calls a restored cluster with revisions, registrations and epochs of the old one. */
export class OldClient extends Client {
  constructor(world: World, readonly old: Ledger) {
    super(world, 0, "old client");
  }

  protected async runOnce(): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return;
    const revision = this.random.integer(1, this.old.index + 1);
    const command = this.old.at(revision)?.command;
    switch (command?.type) {
      case "register":
        return await this.#useRegistration(process, command.service.serviceId, `reg-${revision}`);
      case "commit_partition_offsets": {
        const { nodeId, offsets: partitions } = command;
        await this.#useEpoch(process, command);
        return await this.#useEpoch(process, { type: "claim_partitions", nodeId, partitions });
      }
      default:
        return await this.#resumeWatch(process, revision);
    }
  }

  async #useRegistration(
    process: NodeProcess,
    serviceId: string,
    registrationId: string,
  ): Promise<void> {
    const heartbeat = await this.callHeartbeat(process, { serviceId, registrationId });
    const { type } = await this.write(process, { type: "deregister", serviceId, registrationId });
    if (heartbeat?.acknowledged || type === "done") this.#fail(process, registrationId);
    if (type === "rejected") this.world.coverage.count("old registrations fenced");
  }

  async #useEpoch(
    process: NodeProcess,
    command: ClaimPartitions | CommitPartitionOffsets,
  ): Promise<void> {
    const result = await process.call((node) => node.propose(command));
    if (result.type !== "answered") return;
    if (result.value.result.applied.includes(true)) this.#fail(process, command.type);
    this.world.coverage.count("old epochs fenced");
  }

  async #resumeWatch(process: NodeProcess, startRevision: Revision): Promise<void> {
    const filter = { labels: new Map(), includeUnhealthy: true };
    const request = { filter, startRevision, sendBookmarks: true, consistency: "stale" } as const;
    const result = await process.call((node) =>
      new Promise((next, end) => node.watchServices(request, { next, end }))
    );
    const code = result.type === "failed" ? result.error.code : result.type;
    if (code === "out_of_range") this.world.coverage.count("old watches fenced");
    else if (code !== "died" && code !== "unavailable") {
      this.#fail(process, `a watch from ${startRevision} (${code})`);
    }
  }

  #fail({ name }: NodeProcess, request: string): void {
    this.world.fail("a restored cluster fences the old one", `${name} does not fence ${request}`);
  }
}
