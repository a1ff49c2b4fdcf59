import type { Term } from "../../../../lib/base/mod.ts";
import type {
  Identity,
  IdentityStore,
} from "../../../../lib/cluster/storage/identity/identity_store.ts";

/** In-memory implementation for tests. */
export class MemoryIdentityStore implements IdentityStore {
  #identity: Identity;

  constructor(node: Pick<Identity, "nodeId" | "incarnation">) {
    this.#identity = { ...node, clusterId: undefined, agreed: undefined, term: 0 };
  }

  get(): Identity {
    return this.#identity;
  }

  saveTerm(term: Term): Promise<void> {
    this.update({ term });
    return Promise.resolve();
  }

  update(change: Partial<Identity>): void {
    this.#identity = { ...this.#identity, ...change };
  }
}
