import { getService } from "../../../lib/cluster/state/mod.ts";
import type { World } from "../world.ts";
import { Client } from "./client.ts";

/** Sends stale reads and requests the cluster status. */
export class StatusClient extends Client {
  constructor(world: World, number: number) {
    super(world, number, "status client");
  }

  protected override get meanPause(): number {
    return 500;
  }

  protected async runOnce(): Promise<void> {
    if (this.random.chance(0.7)) await this.#staleRead();
    else await this.#status();
  }

  /** A stale read must return the state at its revision. */
  async #staleRead(): Promise<void> {
    const process = this.pickProcess();
    const ids = [...this.world.ledger.versions.keys()];
    if (process === undefined || ids.length === 0) return;
    const id = this.random.pick(ids);
    const result = await process.call((node) =>
      node.read((state, revision) => ({ service: getService(state, id), revision }), {
        consistency: "stale",
      })
    );
    if (result.type !== "answered") return;
    const { service, revision } = result.value;
    const expected = this.world.ledger.versions.get(id)
      ?.findLast((version) => version.revision <= revision)?.service;
    this.world.coverage.count("stale reads");
    if (service?.modifiedRevision === expected?.modifiedRevision) return;
    this.world.fail(
      "stale reads return a past state",
      `${process.name} returns ${id} of revision ${service?.modifiedRevision} at ${revision}, ` +
        `expected ${expected?.modifiedRevision}`,
    );
  }

  /** The leader in the status must lead the term in the status. */
  async #status(): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return;
    const result = await process.call((node) => node.status());
    if (result.type !== "answered") return;
    const { leaderId, term, appliedIndex, commitIndex, members } = result.value;
    this.world.coverage.count("status responses");
    const leader = this.world.electionSafety.leaderOf(term);
    const isCorrect = (leaderId === undefined || leader?.nodeId === leaderId) &&
      appliedIndex <= commitIndex && appliedIndex <= this.world.ledger.index &&
      (this.world.hasChangedMembers || this.world.isHealed ||
        members.length === this.world.machines.length);
    if (isCorrect) return;
    this.world.fail(
      "the cluster status is correct",
      `${process.name}: leader ${leaderId} of term ${term}, applied ${appliedIndex} of ${commitIndex}, ` +
        `${members.length} members; the leader is ${leader?.name ?? "unknown"}`,
    );
  }
}
