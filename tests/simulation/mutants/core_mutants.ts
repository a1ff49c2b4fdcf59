/** Bugs in the Raft core. */
import { startElection } from "../../../lib/cluster/raft/candidate.ts";
import { quorumValue } from "../../../lib/cluster/raft/membership.ts";
import { RaftCore } from "../../../lib/cluster/raft/mod.ts";
import type { MessageOf } from "../../../lib/cluster/raft/mod.ts";
import { RaftLog } from "../../../lib/cluster/raft/log.ts";
import { type Leader, Raft } from "../../../lib/cluster/raft/raft.ts";
import { ReadIndex } from "../../../lib/cluster/raft/read_index.ts";
import type { Overrides } from "../settings.ts";
import { all, type Mutant, patch } from "./mutant.ts";

/** Runs `work` at the end of every step, before its effects are returned. */
function afterStep(work: (raft: Raft) => void): () => void {
  return patch(Raft.prototype, "takeEffects", (original) =>
    function () {
      work(this);
      return original.call(this);
    });
}

function whileLeading(work: (raft: Raft, role: Leader) => void): () => void {
  return afterStep((raft) => {
    if (raft.role.name === "leader") work(raft, raft.role);
  });
}

/** Runs `work` before a follower handles an append message that matches its log. */
function beforeAppend(work: (raft: Raft, message: MessageOf<"append">) => void): () => void {
  const cores = new WeakMap<RaftCore, Raft>();
  let running: RaftCore | undefined;
  return all(
    afterStep((raft) => {
      if (running !== undefined) cores.set(running, raft);
    }),
    patch(RaftCore.prototype, "step", (original) =>
      function (now, input) {
        running = this;
        const raft = cores.get(this);
        if (raft !== undefined && input.type === "receive" && input.message.type === "append") {
          const { message } = input;
          const fits = message.term === raft.term && raft.role.name === "follower" &&
            message.entries.length > 0 && raft.log.matches(message.prev);
          if (fits) work(raft, message);
        }
        return original.call(this, now, input);
      }),
  );
}

function overwrite(raft: Raft, { entries }: MessageOf<"append">): void {
  raft.log.append(entries);
  raft.persist(entries);
}

/** Leaders change before their entries are replicated, so that logs differ. */
const DIVERGING: Overrides = {
  nodes: 3,
  faults: new Set(["crash", "isolated_leader", "partition", "slow_disk"]),
  faultInterval: 200,
  thinkTime: 20,
};

export const CORE_MUTANTS: readonly Mutant[] = [
  {
    name: "a vote is not persisted",
    apply: () =>
      patch(Raft.prototype, "voteFor", () =>
        function (id) {
          this.votedFor = id;
        }),
  },
  {
    name: "a leader commits an entry of an earlier term by counting replicas",
    apply: () =>
      whileLeading((raft, role) => {
        const index = quorumValue(
          raft.membership!,
          (id) =>
            id === raft.config.id
              ? raft.log.persistedIndex
              : role.progress.get(id)?.matchIndex ?? 0,
        );
        if (index <= raft.log.commitIndex) return;
        raft.log.commitIndex = index;
        raft.applyCommitted();
      }),
    settings: { ...DIVERGING, disk: { delay: 10, failure: 0 } },
  },
  {
    name: "a linearizable read is served without a quorum round",
    apply: () =>
      patch(ReadIndex.prototype, "completeRound", (original) =>
        function () {
          return original.call(this, Infinity);
        }),
    settings: { nodes: 3, faults: new Set(["pause"]), faultInterval: 500 },
  },
  {
    name: "a linearizable read is served before the first commit of the term",
    apply: () =>
      whileLeading((_raft, role) => Object.defineProperty(role, "termStartIndex", { value: 0 })),
    settings: {
      nodes: 3,
      faults: new Set(["isolated_leader", "crash_all"]),
      faultInterval: 1_000,
      thinkTime: 20,
      disk: { delay: 10, failure: 0 },
    },
  },
  {
    name: "a follower truncates its log without a conflict",
    apply: () =>
      beforeAppend((raft, message) => {
        const [first] = message.entries;
        if (first !== undefined && first.index > raft.log.commitIndex) overwrite(raft, message);
      }),
  },
  {
    name: "a follower truncates its log below the commit index",
    apply: () =>
      beforeAppend((raft, message) => {
        const { log } = raft;
        if (message.prev.index >= log.commitIndex || message.prev.index < log.base.index) return;
        const { commitIndex: committed } = log;
        log.commitIndex = message.prev.index;
        overwrite(raft, message);
        log.commitIndex = Math.min(committed, log.lastIndex);
      }),
  },
  {
    name: "a follower acknowledges entries and votes before they are written",
    apply: () =>
      patch(Raft.prototype, "sendAfterPersist", () =>
        function (to, message) {
          this.emit({ type: "send", to, message, afterPersist: false });
        }),
  },
  {
    name: "a leader counts its own copy before it is written",
    apply: () =>
      whileLeading((raft) => {
        raft.log.persistedIndex = raft.log.lastIndex;
      }),
  },
  {
    name: "a node votes for a candidate whose log is behind",
    apply: () => patch(RaftLog.prototype, "isUpToDate", () => () => true),
  },
  {
    name: "a follower accepts entries without checking the term of the previous one",
    apply: () =>
      patch(RaftLog.prototype, "matches", (original) =>
        function (position) {
          return original.call(this, position) ||
            (position.index > this.commitIndex && position.index === this.lastIndex);
        }),
  },
  {
    name: "a heartbeat has a commit index beyond the follower's matching log",
    apply: () =>
      patch(Raft.prototype, "send", (original) =>
        function (to, message) {
          const changed = message.type === "heartbeat"
            ? { ...message, commit: this.log.commitIndex }
            : message;
          original.call(this, to, changed);
        }),
    settings: DIVERGING,
  },
  {
    name: "nodes vote although they have a leader",
    apply: () => patch(Raft.prototype, "hasLiveLeader", () => () => false),
    settings: { nodes: 3 },
  },
  {
    name: "an election begins without a pre-vote",
    apply: () =>
      afterStep((raft) => {
        if (raft.role.name === "pre_candidate") startElection(raft, false);
      }),
    settings: { nodes: 3 },
  },
  {
    name: "a leader without a quorum does not step down",
    apply: () =>
      whileLeading((raft, role) => {
        for (const progress of role.progress.values()) progress.lastContactAt = raft.now;
      }),
  },
];
