import {
  ConveyorError,
  COPY_LIMITS,
  type Millis,
  type NodeId,
  type Revision,
} from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { CallOptions } from "../../../cluster/node/api.ts";
import { isAwaited } from "../../../cluster/node/mod.ts";
import { findPresence, type PresenceEvent } from "../../../cluster/state/mod.ts";
import type { NodeParts } from "../../node_parts.ts";
import { encodeJson, NOTE_KEYS } from "../../store/notes.ts";
import type { RecordWriter } from "../../store/record_writer.ts";
import {
  conditionOf,
  mustReportReturn,
  mustReportStop,
  type NodeFacts,
  startEventOf,
  type StartPhase,
} from "../core/mod.ts";
import type { DiskStamps } from "./disk_stamps.ts";
import { ignoreConveyorError } from "./holders.ts";

export type NodeStartOptions = NodeParts & {
  readonly writer: RecordWriter;
  readonly stamps: DiskStamps;
  /** Whether the record store has the note that the node has been in a cluster with it. */
  readonly hasJoined: boolean;
};

/** What the rest of the node does during a start. */
export type StartSteps = {
  /** Runs with a current state, before each attempt at the log entry. */
  readonly onReporting: () => void;
  /** The store is an older copy. Runs before the log entry, after which other nodes use this one again. */
  readonly onOlderCopy: () => Promise<void>;
  /** Runs after the log entry. */
  readonly recover: (isOlderCopy: boolean) => Promise<void>;
  readonly onRunning: () => void;
};

const RETRY_MS: Millis = 100;
const LOGGED_ATTEMPT = 30;

/**
 * Reports the starts and stops of this node. Its disk may have lost its last writes, so the node handles no
 * records until its start is in the log.
 */
export class NodeStart {
  #phase: StartPhase = { name: "reporting" };
  #hasJoined: boolean;
  readonly #ended = Promise.withResolvers<void>();

  constructor(private readonly options: NodeStartOptions) {
    this.#hasJoined = options.hasJoined;
  }

  get isRunning(): boolean {
    return this.#phase.name === "running";
  }

  get isStarting(): boolean {
    return !this.isRunning && !this.isStopped;
  }

  get isStopped(): boolean {
    return this.#phase.name === "stopped";
  }

  /** True at once if it runs; false if it stops first. */
  whenRunning(): Promise<boolean> | true {
    return this.isRunning || this.#ended.promise.then(() => this.isRunning);
  }

  /** The epoch in which the start has claimed the node's partitions; 0 if it has not. */
  get revision(): Revision {
    return "revision" in this.#phase ? this.#phase.revision : 0;
  }

  /** Whether the log has to learn that this node runs. */
  get mustReturn(): boolean {
    return mustReportReturn(this.#phase, this.#facts());
  }

  /** A single node has no other node to ask, and runs as soon as its gate is open. */
  async run(steps: StartSteps): Promise<void> {
    const { plane } = this.options;
    if (!plane.versionGate.isOpen) await this.retry(() => plane.versionGate.pass());
    const isAlone = plane.localMembers.length <= 1;
    const revision = isAlone ? 0 : await this.retry(() => this.#reportStart(steps)) ?? 0;
    if (revision > 0 && !this.isStopped) {
      this.#phase = { name: "recovering", revision };
      await this.retry(async () => {
        await steps.recover(this.options.stamps.isOlderCopy);
        await this.options.stamps.catchUp();
      });
    }
    if (this.isStopped) return;
    this.#phase = { name: "running", revision };
    this.#ended.resolve();
    this.options.stamps.start();
    steps.onRunning();
  }

  /** Owners then compare their records with this node again. */
  async reportReturn(): Promise<void> {
    await this.#writeJoined();
    if (!this.isRunning) return;
    await this.#report(this.options.nodeId, "return");
    await this.options.plane.read(() => {}, { consistency: "linearizable" });
  }

  /** The node is silent, so gaps can close without it. */
  async reportAbsent(id: NodeId, knownRevision: Revision): Promise<void> {
    await this.#report(id, "leave", {}, knownRevision);
  }

  stop(): void {
    this.#phase = { name: "stopped" };
    this.#ended.resolve();
  }

  /** If it fails, other nodes wait for the timeout. */
  async reportStop(): Promise<void> {
    const { nodeId, timers, stamps } = this.options;
    const timeout = new AbortController();
    const cancel = timers.after(COPY_LIMITS.leaveMs, () => timeout.abort());
    await Promise.all([
      stamps.stop(timeout),
      mustReportStop(this.#facts()) &&
      this.#report(nodeId, "leave", timeout).catch(ignoreConveyorError),
    ]).finally(cancel);
  }

  async #reportStart(steps: StartSteps): Promise<Revision> {
    const { nodeId, plane, logger } = this.options;
    await plane.read(() => {}, { consistency: "linearizable" });
    const condition = conditionOf(this.#facts());
    if (condition === "first") await this.#writeJoined();
    if (condition === "older") await steps.onOlderCopy();
    steps.onReporting();
    const revision = await this.#report(nodeId, startEventOf(condition));
    await plane.read(() => {}, { consistency: "linearizable" });
    if (condition === "emptied") {
      logger.warn("the record files are new; refilling them from other nodes");
    }
    if (condition === "older") {
      logger.warn(
        "the record files are an older copy; refilling them from other nodes, which must all run or be removed",
      );
    }
    await this.#writeJoined();
    return revision;
  }

  #facts(): NodeFacts {
    const { nodeId, stamps, plane: { localState, localMembers } } = this.options;
    return {
      isReporting: localMembers.length > 1,
      presence: findPresence(localState.presences, nodeId),
      isLearner: localMembers.some(({ id, voter }) => id === nodeId && !voter),
      isRemoved: localState.removedNodes.has(nodeId),
      ownsPartitions: localState.offsets.ownedCount(nodeId) > 0,
      hasJoined: this.#hasJoined,
      isOlderCopy: stamps.isOlderCopy,
    };
  }

  async #writeJoined(): Promise<void> {
    if (this.#hasJoined) return;
    const { writer } = this.options;
    const notes = [
      { key: NOTE_KEYS.joined, value: encodeJson(true) },
      { key: NOTE_KEYS.lastDeadLetter, value: encodeJson(writer.lastDeadLetter) },
    ];
    if (await writer.write({ notes })) this.#hasJoined = true;
    else throw new ConveyorError("unavailable", "the node is stopping");
  }

  async #report(
    nodeId: NodeId,
    event: PresenceEvent,
    options: CallOptions = {},
    knownRevision = this.options.plane.localState.revision,
  ): Promise<Revision> {
    const { plane } = this.options;
    const members = plane.localMembers.filter((it) => !isAwaited(it)).map(({ id }) => id);
    const command = { type: "report_presence", nodeId, event, knownRevision, members } as const;
    return (await plane.propose(command, options)).revision;
  }

  /** Undefined if the node stops first. */
  async retry<T>(attempt: () => Promise<T>): Promise<T | undefined> {
    for (let count = 1; !this.isStopped; count++) {
      try {
        return await attempt();
      } catch (error) {
        ignoreConveyorError(error);
        if (count === LOGGED_ATTEMPT) {
          this.options.logger.warn("records wait for other nodes", { error: `${error}` });
        }
        if (!this.isStopped) await sleep(this.options.timers, RETRY_MS);
      }
    }
    return undefined;
  }
}
