/** Stores the keys of all `dedupe` stages of a node, and sends its files to the other nodes. */
import { hash } from "node:crypto";
import { Semaphore } from "../../base/concurrency.ts";
import { type Cancel, messageOf, MIB, type Millis, type NodeId } from "../../base/mod.ts";
import { type LogEnv, type Logger, rateLimited } from "../../base/telemetry/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { KeyLimits, SharedKeys } from "../../steps/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { listKeyScopes } from "../catalog/mod.ts";
import { prepareCall, type RequestOf } from "../peer_requests.ts";
import { type KeyFile, type KeyFiles, parseName } from "./key_files.ts";
import type { OpenBatches } from "./open_batches.ts";
import { StageKeys } from "./stage_keys.ts";
import { waitAtMost } from "../../base/wait.ts";

export type NodeKeysOptions = LogEnv & {
  readonly files: KeyFiles;
  readonly plane: Pick<ControlPlane, "localState" | "localMembers" | "callMember">;
  readonly nodeId: NodeId;
  /** A restored cluster repeats revisions. */
  readonly clusterId: string;
};

/** What another node is known to have: the size of each file. */
type Peer = { readonly sizes: Map<string, number>; sending?: Promise<void> | undefined };

/** A crash loses the keys of about this time, whose duplicates then pass. */
const STORE_MS: Millis = 100;
/** Absent and new nodes get their files this often, and old files are removed. */
const UPKEEP_MS: Millis = 2_000;
const CALL_MS: Millis = 2_000;
const LOG_INTERVAL_MS: Millis = 60_000;

export class NodeKeys {
  readonly #pending = new Set<StageKeys>();
  readonly #peers = new Map<NodeId, Peer>();
  /** The own files that have made the older ones of their stage obsolete. */
  readonly #fullNames = new Set<string>();
  readonly #storing = new Semaphore(1);
  readonly #logger: Logger;
  #cancelStore: Cancel | undefined;
  #cancelUpkeep: Cancel | undefined;
  #isStopped = false;

  constructor(private readonly options: NodeKeysOptions) {
    const { logger, clock } = options;
    this.#logger = rateLimited(logger, { clock, intervalMs: LOG_INTERVAL_MS });
    this.#scheduleUpkeep();
  }

  open(spec: PipelineSpec, stageId: string, limits: KeyLimits, batches: OpenBatches): SharedKeys {
    const { files, plane, nodeId, clusterId } = this.options;
    const owner = {
      pipeline: digest(spec.id),
      createdRevision: plane.localState.pipelines.get(spec.id)?.createdRevision ?? 0,
      scope: digest(clusterId + listKeyScopes(spec).get(stageId)),
      origin: nodeId,
    };
    const onPending = (keys: StageKeys): void => {
      this.#pending.add(keys);
      this.#scheduleStore();
    };
    return new StageKeys({ ...limits, files, owner, batches, onPending });
  }

  /** Takes a part of a file of another node. Returns the size of the copy. */
  async receive({ name, at, bytes, isFull }: RequestOf<"dedupe_keys">): Promise<number> {
    const size = await this.options.files.append(name, at, bytes);
    if (isFull) await this.#removeBefore(parseName(name) as KeyFile);
    this.#scheduleUpkeep();
    return size;
  }

  /** Call it after the last batch, and before the partitions move. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelStore?.();
    this.#cancelUpkeep?.();
    await this.#store();
    // The first round can be one that has started before the last keys.
    await waitAtMost(this.options.timers, CALL_MS, this.#send().then(() => this.#send()));
  }

  #scheduleStore(): void {
    if (this.#isStopped || this.#pending.size === 0) return;
    this.#cancelStore ??= this.options.timers.after(STORE_MS, async () => {
      await this.#store();
      void this.#send();
      this.#cancelStore = undefined;
      this.#scheduleStore();
      this.#scheduleUpkeep();
    });
  }

  #scheduleUpkeep(): void {
    if (this.#isStopped || this.#cancelUpkeep || this.options.files.list().length === 0) return;
    this.#cancelUpkeep = this.options.timers.after(UPKEEP_MS, async () => {
      await this.#removeOld().catch((error: unknown) => this.#warn(error));
      void this.#send();
      this.#cancelUpkeep = undefined;
      this.#scheduleUpkeep();
    });
  }

  #store(): Promise<void> {
    return this.#storing.run(async () => {
      for (const keys of this.#pending) {
        try {
          const file = await keys.store(this.options.clock.wall());
          if (file !== undefined && keys.isFileFull) {
            this.#fullNames.add(file.name);
            await this.#removeBefore(file);
          }
        } catch (error) {
          this.#warn(error);
        }
        if (!keys.hasPending) this.#pending.delete(keys);
      }
    });
  }

  async #send(): Promise<void> {
    const { plane, nodeId } = this.options;
    const ids = plane.localMembers.map(({ id }) => id).filter((id) => id !== nodeId);
    for (const id of this.#peers.keys()) if (!ids.includes(id)) this.#peers.delete(id);
    await Promise.all(ids.map((id) => {
      const peer = this.#peers.getOrInsertComputed(id, () => ({ sizes: new Map() }));
      // A node that is absent, or has an older version, is asked again by the next upkeep.
      return peer.sending ??= this.#sendTo(id, peer).catch(() => {})
        .finally(() => peer.sending = undefined);
    }));
  }

  async #sendTo(id: NodeId, { sizes }: Peer): Promise<void> {
    const { files, plane, nodeId, timers } = this.options;
    const own = files.list().filter(({ origin }) => origin === nodeId);
    for (const name of sizes.keys()) if (own.every((it) => it.name !== name)) sizes.delete(name);
    for (const { name, size } of own) {
      for (let at; (at = sizes.get(name) ?? 0) < size;) {
        const bytes = await files.read(name, at, Math.min(MIB, size - at));
        if (bytes.length === 0) break;
        const isFull = this.#fullNames.has(name) && at + bytes.length === size;
        const call = prepareCall(plane, "dedupe_keys", { name, at, bytes, isFull });
        const timeout = new AbortController();
        const cancel = timers.after(CALL_MS, () => timeout.abort());
        sizes.set(name, await call(id, { signal: timeout.signal }).finally(cancel));
      }
    }
  }

  #removeBefore(full: KeyFile): Promise<void> {
    return this.options.files.remove(({ pipeline, scope, origin, startedAt }) =>
      pipeline === full.pipeline && scope === full.scope && origin === full.origin &&
      startedAt < full.startedAt
    );
  }

  /** A follower can get the keys of a pipeline before it knows of the pipeline. */
  async #removeOld(): Promise<void> {
    const { files, clock, plane: { localState: { pipelines, revision } } } = this.options;
    const created = new Set(Array.from(pipelines.values(), (it) => it.createdRevision ?? 0));
    await files.remove(({ expiresAt, createdRevision }) =>
      expiresAt < clock.wall() || (createdRevision <= revision && !created.has(createdRevision))
    );
    const names = new Set(files.list().map(({ name }) => name));
    for (const name of this.#fullNames.difference(names)) this.#fullNames.delete(name);
  }

  #warn(error: unknown): void {
    const message = "cannot store the keys of dedupe; duplicates can pass after a restart";
    this.#logger.warn(message, { error: messageOf(error) });
  }
}

function digest(text: string): string {
  return hash("sha256", text, "hex").slice(0, 32);
}
