import type { Cancel, Millis, NodeId, Timers } from "../../../base/mod.ts";
import { type Command, FEATURE_VERSION, WORKING_VERSION } from "../../state/mod.ts";
import type { Applier } from "../consensus/applier.ts";

/** A new cluster does no work until it is raised, and its members start a moment apart. */
const [FIRST_RETRY_MS, LAST_RETRY_MS]: readonly [Millis, Millis] = [50, 2_000];

export type FeatureManagerOptions = {
  readonly applier: { readonly state: Pick<Applier["state"], "featureVersion"> };
  readonly timers: Timers;
  readonly propose: (command: Command) => Promise<unknown>;
  /** The other members that have started. */
  readonly peers: () => readonly NodeId[];
  /** All voters, with this node. */
  readonly voters: () => readonly NodeId[];
  /** Asks a member for the feature version that it supports. */
  readonly askVersion: (peer: NodeId) => Promise<number>;
  /** That of this program. */
  readonly version?: number;
};

/**
 * Raises the feature version of the cluster while this node is the leader, once all members support
 * more. As long as one is down or runs an older version, it asks again. `WORKING_VERSION` does not wait for
 * a member that is down, since the cluster could not remove it below that version.
 */
export class FeatureManager {
  #cancel: Cancel | undefined;

  constructor(private readonly options: FeatureManagerOptions) {}

  /** Call when this node becomes the leader. */
  start(): void {
    if (this.#cancel === undefined) this.#schedule(0);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #schedule(delay: Millis): void {
    const { timers, applier, version = FEATURE_VERSION } = this.options;
    if (applier.state.featureVersion >= version) return this.stop();
    const cancel = this.#cancel = timers.after(delay, async () => {
      await this.#raise(version).catch(() => {});
      // Unless it was stopped meanwhile.
      if (this.#cancel === cancel) {
        this.#schedule(Math.min(Math.max(FIRST_RETRY_MS, 1.5 * delay), LAST_RETRY_MS));
      }
    });
  }

  async #raise(ownVersion: number): Promise<void> {
    const { applier, peers, voters, askVersion, propose } = this.options;
    const asked = peers();
    const answers = await Promise.all(asked.map((id) => askVersion(id).catch(() => undefined)));
    const answering = asked.filter((_, i) => answers[i] !== undefined);
    // A majority that has elected this node, and is slow to answer, can run an older version.
    const answeringVoters = 1 + answering.filter((id) => voters().includes(id)).length;
    if (2 * answeringVoters <= voters().length) return;
    const version = Math.min(ownVersion, ...answers.map((it) => it ?? WORKING_VERSION));
    if (version < WORKING_VERSION || version <= applier.state.featureVersion) return;
    await propose({ type: "raise_feature_version", version });
  }
}
