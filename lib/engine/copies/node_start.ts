import {
  ConveyorError,
  COPY_LIMITS,
  type Millis,
  type NodeId,
  type Revision,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { CallOptions } from "../../cluster/node/api.ts";
import { isAwaited } from "../../cluster/node/mod.ts";
import { findPresence, PRESENCE_VERSION, type PresenceEvent } from "../../cluster/state/mod.ts";
import type { NodeParts } from "../node_parts.ts";
import { encodeJson, NOTE_KEYS } from "../store/notes.ts";
import type { RecordWriter } from "../store/record_writer.ts";
import { ignoreConveyorError } from "./holders.ts";

export type NodeStartOptions = NodeParts & {
  readonly writer: RecordWriter;
  /** Whether the record store has the note that the node has been in a cluster with it. */
  readonly hasJoined: boolean;
};

type Phase =
  /** Its start is not in the log yet. */
  | { readonly name: "reporting" }
  /** It gets back what its disk has lost, other than records: those are handed over. */
  | { readonly name: "recovering"; readonly revision: Revision }
  /** `revision` is 0 if the start was not reported. */
  | { readonly name: "running"; readonly revision: Revision }
  | { readonly name: "stopped" };

const RETRY_MS: Millis = 100;
const LOGGED_ATTEMPT = 30;

/**
 * Reports when this node comes and goes. A node cannot know whether its disk has all that it had, so it does
 * nothing with records until its start is in the log.
 */
export class NodeStart {
  #phase: Phase = { name: "reporting" };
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
    const { nodeId, plane: { localState, localMembers } } = this.options;
    return this.isRunning && localState.featureVersion >= PRESENCE_VERSION &&
      localMembers.length > 1 && findPresence(localState.presences, nodeId)?.isAway !== false;
  }

  /** `recover` runs after the log entry. A single node has no one to ask, and runs at once. */
  async run(recover: () => Promise<void>, onRunning: () => void): Promise<void> {
    const isAlone = this.options.plane.localMembers.length <= 1;
    const revision = isAlone ? 0 : await this.retry(() => this.#reportStart()) ?? 0;
    if (revision > 0 && !this.isStopped) {
      this.#phase = { name: "recovering", revision };
      await this.retry(recover);
    }
    if (this.isStopped) return;
    this.#phase = { name: "running", revision };
    this.#ended.resolve();
    onRunning();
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
    const { nodeId, timers, plane: { localState, localMembers } } = this.options;
    if (localState.featureVersion < PRESENCE_VERSION || localMembers.length <= 1) return;
    if (!this.#hasJoined || localState.removedNodes.has(nodeId)) return;
    const timeout = new AbortController();
    const cancel = timers.after(COPY_LIMITS.leaveMs, () => timeout.abort());
    await this.#report(nodeId, "leave", timeout).catch(ignoreConveyorError).finally(cancel);
  }

  async #reportStart(): Promise<Revision> {
    const { nodeId, plane, logger } = this.options;
    await plane.read(() => {}, { consistency: "linearizable" });
    if (plane.localState.featureVersion < PRESENCE_VERSION) return 0;
    // The note is older than the first entry, so a store without it is not the one that the node had.
    if (this.#isNew()) await this.#writeJoined();
    const revision = await this.#report(nodeId, this.#hasJoined ? "start" : "empty_start");
    await plane.read(() => {}, { consistency: "linearizable" });
    if (!this.#hasJoined) logger.warn("the record files are new; refilling them from other nodes");
    await this.#writeJoined();
    return revision;
  }

  #isNew(): boolean {
    const { nodeId, plane: { localState: { presences, offsets }, localMembers } } = this.options;
    const presence = findPresence(presences, nodeId);
    if (presence === undefined) return true;
    // Others can report a node as absent before its first report. Only voters hold copies.
    const isLearner = localMembers.some(({ id, voter }) => id === nodeId && !voter);
    return isLearner && presence.startedAt === 0 && offsets.ownedCount(nodeId) === 0;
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
