import type { Clock } from "../../base/mod.ts";
import { AWAITED, type Member, type RaftCore } from "../raft/mod.ts";
import type { Identity } from "../storage/mod.ts";
import type { ClusterStatus, MemberStatus, Role } from "./api.ts";
import type { PeerHealth } from "./consensus/peer_health.ts";

type CoreView = Pick<
  RaftCore,
  "status" | "membership" | "peers" | "persistedIndex" | "commitIndex"
>;

/** The cluster as this node sees it. Only the leader knows the match indexes of other members. */
export function clusterStatus(
  core: CoreView,
  identity: Identity,
  appliedIndex: number,
  clock: Clock,
  peerHealth: PeerHealth,
): ClusterStatus {
  const matchIndexes = new Map(core.peers().map(({ id, matchIndex }) => [id, matchIndex]));
  const peerStatus = (member: Member): MemberStatus => {
    const { id, address } = member;
    return {
      nodeId: id,
      address,
      role: peerRole(member, core),
      healthy: peerHealth.isHealthy(id),
      matchIndex: matchIndexes.get(id) ?? 0,
      lastContact: peerHealth.lastContact(id),
    };
  };
  const ownStatus = ({ id, address, worker }: Member): MemberStatus => ({
    nodeId: id,
    address,
    role: worker ? "worker" : ownRole(core),
    healthy: true,
    matchIndex: core.persistedIndex,
    lastContact: clock.wall(),
  });
  const members = (core.membership?.members ?? []).map((member) =>
    member.id === identity.nodeId ? ownStatus(member) : peerStatus(member)
  );
  return {
    nodeId: identity.nodeId,
    clusterId: identity.clusterId,
    leaderId: core.status.leader,
    term: core.status.term,
    commitIndex: core.commitIndex,
    appliedIndex,
    members,
  };
}

function ownRole({ status }: CoreView): Role {
  switch (status.role) {
    case "leader":
    case "follower":
      return status.role;
    case "pre_candidate":
    case "candidate":
      return "candidate";
  }
}

/** Without a known leader, another voter may have any role. */
function peerRole({ id, voter, worker, incarnation }: Member, { status }: CoreView): Role {
  if (incarnation === AWAITED) return "awaited";
  if (!voter) return worker ? "worker" : "learner";
  if (status.leader === undefined) return "unknown";
  return status.leader === id ? "leader" : "follower";
}
