import { type Clock, ConveyorError, type NodeLimits, type Revision } from "../../../base/mod.ts";
import type { Entry, RaftStatus } from "../../raft/mod.ts";
import { type ApplyResult, type Outcome, stampCommand } from "../../state/mod.ts";
import type { Span } from "../../../base/telemetry/mod.ts";
import type { ProposalStats } from "../stats.ts";
import type { RaftDriver } from "./raft_driver.ts";

/** The outcome of an applied command, and the revision at which it was applied. */
export type ProposalResult = { readonly outcome: Outcome; readonly revision: Revision };

type Proposal = {
  readonly command: Uint8Array;
  readonly resolve: (result: ProposalResult) => void;
  readonly reject: (error: ConveyorError) => void;
  /** Undefined if the call is not traced. */
  readonly span: Span | undefined;
};

type AppendedProposal = Proposal & {
  readonly term: number;
  /** The span of its current phase, "commit" or "apply". */
  phase: Span | undefined;
};

/**
 * The leader's proposals: queued during a log write, then timestamped and appended as one group.
 * Each resolves when its entry is applied.
 */
export class ProposalQueue {
  #queue: Proposal[] = [];
  readonly #appended = new Map<number, AppendedProposal>();
  #bytes = 0;
  #isFlushScheduled = false;
  #submittedCount = 0;
  #failedCount = 0;
  /** Traced proposals in `#appended`. */
  #tracedCount = 0;

  constructor(
    private readonly driver: Pick<RaftDriver, "propose" | "isWriting">,
    private readonly clock: Pick<Clock, "wall">,
    private readonly limits: NodeLimits,
  ) {}

  /** The number of proposals without a result. */
  get size(): number {
    return this.#queue.length + this.#appended.size;
  }

  get stats(): ProposalStats {
    return {
      submitted: this.#submittedCount,
      failed: this.#failedCount,
      waitingCount: this.size,
      waitingBytes: this.#bytes,
    };
  }

  /**
   * Proposes an encoded command, which the caller must not modify afterwards. Rejects with
   * `unavailable` (nothing was changed), `outcome_unknown` (leadership was lost) or
   * `resource_exhausted`.
   */
  submit(command: Uint8Array, span?: Span): Promise<ProposalResult> {
    const bytes = this.#bytes + command.length;
    const { pendingProposals, pendingProposalBytes } = this.limits;
    this.#submittedCount++;
    if (this.size >= pendingProposals || bytes > pendingProposalBytes) {
      this.#failedCount++;
      const message = `${this.size} writes are pending (${this.#bytes} bytes); the limit is ` +
        `${pendingProposals} writes or ${pendingProposalBytes} bytes; send fewer at once`;
      return Promise.reject(new ConveyorError("resource_exhausted", message));
    }
    this.#bytes = bytes;
    return new Promise((resolve, reject) => {
      this.#queue.push({ command, resolve, reject, span });
      this.#scheduleFlush();
    });
  }

  #scheduleFlush(): void {
    // `flush` is called again at the end of every log write.
    if (this.#isFlushScheduled || this.driver.isWriting) return;
    this.#isFlushScheduled = true;
    queueMicrotask(() => this.flush());
  }

  /** Appends the queued proposals, at most one group. */
  flush(): void {
    this.#isFlushScheduled = false;
    if (this.#queue.length === 0) return;
    const group = this.#takeGroup();
    const now = this.clock.wall();
    for (const { command } of group) stampCommand(command, now);
    const proposed = this.driver.propose(group.map(({ command }) => command));
    if (proposed === undefined) {
      return this.#rejectAll([...group, ...this.#takeAll()], notLeader());
    }
    const { first, term } = proposed;
    group.forEach((proposal, i) => {
      const phase = proposal.span?.child("commit", { "conveyor.index": first + i });
      if (phase !== undefined) this.#tracedCount++;
      this.#appended.set(first + i, { ...proposal, term, phase });
    });
  }

  #takeGroup(): Proposal[] {
    const { groupEntries, groupBytes } = this.limits;
    let bytes = 0;
    const end = this.#queue.findIndex(({ command }, i) => {
      bytes += command.length;
      return i > 0 && (i >= groupEntries || bytes > groupBytes);
    });
    return end < 0 ? this.#takeAll() : this.#queue.splice(0, end);
  }

  #takeAll(): Proposal[] {
    const proposals = this.#queue;
    this.#queue = [];
    return proposals;
  }

  /** Called before `entries` are applied, so that traces show commit and apply separately. */
  onCommitted(entries: readonly Entry[]): void {
    if (this.#tracedCount === 0) return;
    for (const { index } of entries) {
      const proposal = this.#appended.get(index);
      if (proposal?.phase === undefined) continue;
      proposal.phase.end();
      proposal.phase = proposal.span?.child("apply", { "conveyor.index": index });
    }
  }

  onApplied(entry: Entry, result: ApplyResult | undefined): void {
    const proposal = this.#appended.get(entry.index);
    if (proposal === undefined) return;
    this.#appended.delete(entry.index);
    this.#bytes -= proposal.command.length;
    this.#endPhase(proposal);
    // Another leader's entry has replaced the proposal, so it can never be applied.
    if (proposal.term !== entry.term || result === undefined) {
      this.#failedCount++;
      proposal.reject(notLeader());
    } else proposal.resolve({ outcome: result.outcome, revision: entry.index });
  }

  onStatusChange(status: RaftStatus): void {
    if (status.role !== "leader") this.abort();
  }

  /** Rejects all proposals. Those in the log may still be applied, so their outcome is unknown. */
  abort(): void {
    const appended = [...this.#appended.values()];
    for (const proposal of appended) this.#endPhase(proposal, "leadership was lost");
    this.#appended.clear();
    this.#rejectAll(appended, outcomeUnknown());
    this.#rejectAll(this.#takeAll(), notLeader());
  }

  #endPhase({ phase }: AppendedProposal, failure?: string): void {
    if (phase === undefined) return;
    this.#tracedCount--;
    phase.end(failure);
  }

  #rejectAll(proposals: readonly Proposal[], error: ConveyorError): void {
    this.#failedCount += proposals.length;
    for (const { command, reject } of proposals) {
      this.#bytes -= command.length;
      reject(error);
    }
  }
}

function notLeader(): ConveyorError {
  const message = "this node is not the leader; nothing was changed, try again";
  return new ConveyorError("unavailable", message);
}

function outcomeUnknown(): ConveyorError {
  return new ConveyorError(
    "outcome_unknown",
    "the leader changed before the write was committed; it may or may not have been applied",
  );
}
