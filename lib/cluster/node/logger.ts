import type { RaftStatus } from "../raft/mod.ts";

type Fields = Record<string, string | number | boolean>;

/** The part of a logger that this folder uses. */
export interface NodeLogger {
  debug(message: string, fields?: Fields): void;
  info(message: string, fields?: Fields): void;
  warn(message: string, fields?: Fields): void;
}

export function logStatus(logger: NodeLogger, status: RaftStatus, previous: RaftStatus): void {
  const { role, term, leader } = status;
  if (status.ready && !previous.ready) logger.info("became leader", { term });
  else if (role === "follower" && leader !== undefined && leader !== previous.leader) {
    logger.info("following a leader", { leader, term });
  } else if (leader === undefined && previous.leader !== undefined) {
    logger.warn("lost the leader", { term });
  } else logger.debug("raft status changed", { role, term });
}
