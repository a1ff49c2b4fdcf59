import { crc32 } from "node:zlib";
import type { ErrorCode } from "../../../lib/base/mod.ts";
import type { SelectedRecord } from "../../../lib/engine/mod.ts";
import type { World } from "../world.ts";
import { ClusterClient } from "./cluster_client.ts";
import { itemKey, recordKey } from "./item.ts";
import type { History, PipelineHistory } from "./oracle/history.ts";
import type { Scenario } from "./scenario.ts";
import { type DeadLetter, encodePayload } from "./wire.ts";

/** Lists, corrects, replays and discards dead letters. */
export class DeadLetterOperator extends ClusterClient {
  /** `make room`: discards dead letters if they can block a stage. */
  mode: "disturb" | "make room" | "wait" = "disturb";

  constructor(world: World, readonly scenario: Scenario, readonly history: History) {
    super(world, 0, "dead letter operator");
  }

  protected override get meanPause(): number {
    return 500;
  }

  protected async runOnce(): Promise<void> {
    const { random, scenario: { features, limits }, mode } = this;
    const makesRoom = mode === "make room" && limits.storedDeadLetterBytes! < 1e6;
    const replays = mode === "disturb" && features.has("replays") && random.chance(0.7);
    if (!makesRoom && !replays && !(mode === "disturb" && features.has("discards"))) return;
    const pipeline = random.pick(this.history.pipelines);
    const letters = await this.listDeadLetters(pipeline.id) ?? [];
    if (letters.length === 0) return;
    const { stageId } = random.pick(letters);
    const share = makesRoom ? 1 : random.pick([0.2, 1]);
    const chosen = letters.filter((it) => it.stageId === stageId && random.chance(share));
    if (!replays) return await this.#discard(pipeline, stageId, chosen);
    // Which records have overflowed is not known, so replaying all would excuse all.
    const overflows = pipeline.versions.some(({ graph }) => graph?.overflows);
    if (!overflows && random.chance(0.3)) {
      await this.replayAll(pipeline, random.pick(["", stageId]));
    } else await this.#replay(pipeline, stageId, chosen);
  }

  /** Returns how many were replayed; undefined if a call fails. */
  async replayAll(pipeline: PipelineHistory, stageId: string): Promise<number | undefined> {
    pipeline.hasReplayedAll = true;
    this.history.onReplay(pipeline, [""]);
    const [filter, limit] = [{ pipelineId: pipeline.id, stageId }, this.random.pick([0, 3, 25])];
    this.world.trace.note(`operator replays all of ${pipeline.id} "${stageId}"`);
    let [after, count] = ["", 0];
    do {
      const result = await this.call(({ cluster }, signal) =>
        cluster.deadLetters.replayDeadLetters(filter, undefined, { signal, after, limit })
      );
      if (result.type !== "answered") return undefined;
      this.world.coverage.count("dead letters replayed", result.value.count);
      count += result.value.count;
      after = result.value.next;
    } while (after !== "");
    return count;
  }

  /** Returns the code of the error, if it fails. */
  async replayOne(pipeline: PipelineHistory): Promise<ErrorCode | undefined> {
    const [letter] = await this.listDeadLetters(pipeline.id) ?? [];
    return letter && await this.#replay(pipeline, letter.stageId, [letter]);
  }

  async #replay(
    pipeline: PipelineHistory,
    stageId: string,
    letters: readonly DeadLetter[],
  ): Promise<ErrorCode | undefined> {
    const [corrects, hasChecksums] = [this.random.chance(0.4), this.random.chance(0.5)];
    const selected = letters.map(({ id, item, payload }): SelectedRecord => {
      pipeline.replayed.add(recordKey(item));
      const record = corrects ? encodePayload({ ...item, isCorrected: true }) : undefined;
      return { id, record, checksum: hasChecksums ? crc32(payload) : undefined };
    });
    this.history.onReplay(pipeline, letters.map(({ item }) => recordKey(item)));
    this.#note(corrects ? "corrects" : "replays", pipeline, stageId, letters);
    const result = await this.call(({ cluster }, signal) =>
      cluster.deadLetters.replayDeadLetters({ pipelineId: pipeline.id, stageId }, selected, {
        signal,
      })
    );
    if (result.type === "answered") {
      const event = `dead letters ${corrects ? "corrected" : "replayed"}`;
      this.world.coverage.count(event, result.value.count);
    }
    return result.type === "failed" ? result.error.code : undefined;
  }

  async #discard(
    pipeline: PipelineHistory,
    stageId: string,
    letters: readonly DeadLetter[],
  ): Promise<void> {
    pipeline.discardedLetters.push(...letters);
    const selected = letters.map(({ id, payload }) => ({ id, checksum: crc32(payload) }));
    this.#note("discards", pipeline, stageId, letters);
    const result = await this.call(({ cluster }, signal) =>
      cluster.deadLetters.discardDeadLetters({ pipelineId: pipeline.id, stageId }, selected, {
        signal,
      })
    );
    if (result.type !== "answered") return;
    this.world.coverage.count("dead letters discarded", result.value.count);
  }

  #note(verb: string, { id }: PipelineHistory, stageId: string, letters: readonly DeadLetter[]) {
    const keys = letters.map(({ item }) => itemKey(item));
    this.world.trace.note(`operator ${verb} ${keys} of ${id} "${stageId}"`);
  }
}
