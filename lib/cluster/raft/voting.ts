import type { NodeId } from "../../base/mod.ts";
import { becomeFollower } from "./follower.ts";
import type { PreVote, Vote } from "./message.ts";
import type { Raft } from "./raft.ts";

/** Replies whether this node would grant a vote. Does not change any state. */
export function onPreVote(raft: Raft, from: NodeId, message: PreVote): void {
  const granted = message.term > raft.term && !raft.hasLiveLeader() && canVote(raft) &&
    raft.log.isUpToDate(message.last);
  const term = granted ? message.term : raft.term;
  raft.send(from, { type: "pre_vote_reply", term, granted });
}

/** Grants or rejects a vote in the current term. */
export function onVote(raft: Raft, from: NodeId, message: Vote): void {
  const hasFreeVote = raft.votedFor === from ||
    (raft.votedFor === undefined && raft.leaderId() === undefined);
  const granted = hasFreeVote && canVote(raft) && raft.log.isUpToDate(message.last);
  if (granted) {
    if (raft.votedFor !== from) raft.voteFor(from);
    // Resets the election timeout, so that the candidate has time to win.
    becomeFollower(raft, raft.leaderId());
  }
  raft.sendAfterPersist(from, { type: "vote_reply", term: raft.term, granted });
}

/**
 * The voter's own membership does not decide: a new voter may not have received the entry that
 * added it, and without its vote that entry might never be committed (thesis 4.1 and 4.2.1). A node
 * without any membership is not part of the cluster, or has lost its disk.
 */
function canVote(raft: Raft): boolean {
  return raft.membership !== undefined;
}
