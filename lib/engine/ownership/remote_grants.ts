import { type Clock, ConveyorError, type Millis, NO_BYTES, type NodeId } from "../../base/mod.ts";
import { CREDIT_TTL_MS } from "../buffer/mod.ts";
import type { CreditGrant } from "../intake/intake.ts";
import type { PushTo, RemotePushResult } from "./remote_push.ts";

export type RemoteGrantsOptions = {
  readonly clock: Clock;
  readonly pushTo: PushTo;
};

type RemoteGrant = Pick<CreditGrant, "credits" | "backpressure"> & {
  readonly owner: NodeId;
  readonly at: Millis;
  isRenewing: boolean;
};

/** The credits that other nodes have last granted to the sources whose records this node forwards. */
export class RemoteGrants {
  readonly #grants = new Map<string, RemoteGrant>();

  constructor(private readonly options: RemoteGrantsOptions) {}

  /** A response without backpressure has no grant. */
  update(sourceId: string, owner: NodeId, { credits, backpressure }: RemotePushResult): void {
    if (backpressure === undefined) return;
    const at = this.options.clock.monotonic();
    this.#grants.delete(sourceId);
    // The oldest come first. A source that is gone does not ask again.
    for (const [id, grant] of this.#grants) {
      if (at - grant.at <= CREDIT_TTL_MS) break;
      this.#grants.delete(id);
    }
    this.#grants.set(sourceId, { owner, credits, backpressure, at, isRenewing: false });
  }

  /** Returns `local` with the credits and backpressure of the owner, if that grants less. */
  limit(sourceId: string, local: CreditGrant): CreditGrant {
    const remote = this.#grants.get(sourceId);
    if (remote === undefined) return local;
    if (this.options.clock.monotonic() - remote.at > CREDIT_TTL_MS) {
      this.#grants.delete(sourceId);
      return local;
    }
    const { credits, backpressure } = remote;
    if (credits === 0 && !remote.isRenewing) void this.#renew(sourceId, remote);
    return credits < local.credits ? { ...local, credits, backpressure } : local;
  }

  /** A source without credits pushes nothing, so no response would bring new ones. */
  async #renew(sourceId: string, grant: RemoteGrant): Promise<void> {
    grant.isRenewing = true;
    try {
      const push = { batch: NO_BYTES, resumed: [], creditsFor: sourceId };
      this.update(sourceId, grant.owner, await this.options.pushTo(grant.owner, push));
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      // The next push of the source finds the owner.
      this.#grants.delete(sourceId);
    }
  }
}
