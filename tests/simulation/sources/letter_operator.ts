import { ClusterClient } from "../record_path/cluster_client.ts";
import type { DeadLetter } from "../record_path/wire.ts";
import type { World } from "../world.ts";
import { PIPELINE_ID } from "./pipeline.ts";
import type { Target } from "./target.ts";

const FILTER = { pipelineId: PIPELINE_ID, stageId: "" };

/** Replays and discards dead letters. */
export class LetterOperator extends ClusterClient {
  /** The records that it has seen in a list. */
  readonly listed = new Set<number>();
  /** The records whose dead letters it has tried to discard. */
  readonly discarded = new Set<number>();

  constructor(world: World, readonly target: Target) {
    super(world, 0, "dead letter operator");
  }

  protected override get meanPause(): number {
    return 700;
  }

  protected async runOnce(): Promise<void> {
    const { random, target: { plan: { features } } } = this;
    const letters = await this.listDeadLetters(PIPELINE_ID) ?? [];
    for (const { item } of letters) this.listed.add(item.n);
    const chosen = letters.filter(() => random.chance(0.5));
    if (chosen.length === 0) return;
    if (features.has("discards") && random.chance(0.25)) await this.#discard(chosen);
    else if (features.has("replays")) await this.replay(chosen, true);
  }

  async replay(letters: readonly DeadLetter[], needsCommit?: true): Promise<void> {
    const { trace, coverage } = this.world;
    for (const { item } of letters) this.target.replayed.add(item.n);
    trace.note(`operator replays ${letters.map(({ item }) => item.n)}`);
    const selected = letters.map(({ id }) => ({ id }));
    const result = await this.call(({ cluster }, signal) =>
      cluster.deadLetters.replayDeadLetters(
        { ...FILTER, ...(needsCommit && { needsCommit }) },
        selected,
        { signal },
      )
    );
    if (result.type === "answered") coverage.count("dead letters replayed", result.value.count);
    if (result.type === "failed") trace.note(`operator cannot replay: ${result.error.message}`);
  }

  async #discard(letters: readonly DeadLetter[]): Promise<void> {
    const { trace, coverage } = this.world;
    for (const { item } of letters) this.discarded.add(item.n);
    trace.note(`operator discards ${letters.map(({ item }) => item.n)}`);
    const selected = letters.map(({ id }) => ({ id }));
    const result = await this.call(({ cluster }, signal) =>
      cluster.deadLetters.discardDeadLetters(FILTER, selected, { signal })
    );
    if (result.type === "answered") coverage.count("dead letters discarded", result.value.count);
  }
}
