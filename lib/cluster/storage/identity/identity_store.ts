import type { ClusterId, Incarnation, NodeId, Term } from "../../../base/mod.ts";

/** The identity of a node, stored outside the database. */
export type Identity = {
  readonly nodeId: NodeId;
  /** A random id of the data directory. */
  readonly incarnation: Incarnation;
  /** Undefined until the node belongs to a cluster. */
  readonly clusterId: ClusterId | undefined;
  /** Digest of the initial membership that this node has agreed to, before the cluster exists. */
  readonly agreed: string | undefined;
  /** The highest term that this node has taken part in. */
  readonly term: Term;
  /** Set if the directory belongs to a worker. */
  readonly isWorker?: true;
};

export interface IdentityStore {
  get(): Identity;
  /** The change is on disk when this returns. */
  update(change: Partial<Identity>): void;
  /** Stores a newer term in the background: elections must not wait for it. */
  saveTerm(term: Term): Promise<void>;
}
