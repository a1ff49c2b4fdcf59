import type { RaftStatus } from "../raft/mod.ts";
import type { BasicLogger } from "../../base/telemetry/mod.ts";

export function logStatus(logger: BasicLogger, status: RaftStatus, previous: RaftStatus): void {
  const { role, term, leader } = status;
  if (status.ready && !previous.ready) logger.info("became leader", { term });
  else if (role === "follower" && leader !== undefined && leader !== previous.leader) {
    logger.info("following a leader", { leader, term });
  } else if (leader === undefined && previous.leader !== undefined) {
    logger.warn("lost the leader", { term });
  } else logger.debug("raft status changed", { role, term });
}
