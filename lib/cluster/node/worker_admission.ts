import { ConveyorError, WORKER_LIMITS } from "../../base/mod.ts";
import { isRemovedWorker } from "../state/mod.ts";
import type { Introduction, WorkerIntroduction } from "../transport/mod.ts";
import { isLoopback } from "./members/member_manager.ts";
import type { Node } from "./node.ts";
import type { NodeOptions } from "./node_options.ts";
import { isProven } from "./members/worker_proof.ts";

/** Answers workers on any member. A worker repeats its introduction until the answer shows the change. */
export class WorkerAdmission {
  /** The incarnations of the workers for which a change is under way. */
  readonly #pending = new Set<string>();

  constructor(private readonly options: NodeOptions, private readonly node: Node) {}

  /** Throws ConveyorError to refuse the worker; `unavailable` if it has to wait. */
  answer(caller: Introduction, { id, proof }: WorkerIntroduction): WorkerIntroduction {
    const plane = this.node.controlPlane;
    const { address, incarnation } = caller;
    this.#checkCaller(caller, proof);
    if (!this.node.hasLeader) throw new ConveyorError("unavailable", "the cluster has no leader");
    if (!plane.versionGate.isOpen) throw plane.versionGate.createRefusal();
    const { workers } = plane.localState.removedNodes;
    const known = workers.current.find((it) => it.incarnation === incarnation);
    if (known === undefined && id === 0) {
      if (workers.current.length >= WORKER_LIMITS.count) {
        const message = `the cluster has its limit of ${WORKER_LIMITS.count} workers`;
        throw new ConveyorError("unavailable", message);
      }
      const members = plane.localMembers.filter((it) => !it.worker).map((it) => it.id);
      this.#run(incarnation, () => plane.propose({ type: "enroll_worker", incarnation, members }));
    }
    if (known?.nodeId === id) {
      const change = { type: "join", id: known.nodeId, address, incarnation } as const;
      this.#run(incarnation, () => plane.changeMembers(change));
    }
    return { id: known?.nodeId ?? 0, proof: "", isRemoved: isRemovedWorker(workers, id) };
  }

  #run(incarnation: string, change: () => Promise<unknown>): void {
    if (this.#pending.has(incarnation)) return;
    this.#pending.add(incarnation);
    void change().catch(() => {}).finally(() => this.#pending.delete(incarnation));
  }

  #checkCaller(caller: Introduction, proof: string): void {
    const { adminTokenHash, stores, port } = this.options;
    const { clusterId } = stores.identity.get();
    const { address, agreed = clusterId } = caller;
    if (!isProven(adminTokenHash?.(), caller, proof)) {
      refuse("a worker needs the admin token of the cluster; set --admin-token-file");
    }
    if (agreed !== clusterId) {
      refuse(
        `the worker's data directory belongs to cluster ${agreed}, not to ${clusterId}; check --peers, ` +
          "or delete the directory if that cluster is gone",
      );
    }
    if (isLoopback(address) !== isLoopback(port.address)) {
      const local = isLoopback(address)
        ? `the worker at ${address}`
        : `the node at ${port.address}`;
      refuse(`other machines cannot reach ${local}; start it with --raft-addr HOST:PORT`);
    }
    const voter = this.node.members().find((it) => !it.worker && it.address === address);
    if (voter) refuse(`node ${voter.id} has the address ${address}; set another --raft-addr`);
  }
}

function refuse(message: string): never {
  throw new ConveyorError("failed_precondition", message);
}
