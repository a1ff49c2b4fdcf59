import { ConveyorError, DELIVERY_LIMITS } from "../../base/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import { RecordRun, STATUS } from "../buffer/mod.ts";
import { findPlacement, forcedPlace, type ReplayPlace } from "../../model/pipeline/mod.ts";
import { findReplayHazard, localSteps } from "../catalog/mod.ts";
import type { FinishedReplays } from "../../cluster/state/mod.ts";
import type {
  DeadLetterKey,
  ItemPosition,
  NewDeadLetter,
  RecordWrite,
  StoredDeadLetter,
} from "../../cluster/storage/mod.ts";
import { encodeItemHead } from "../store/item_head.ts";
import { decodeDeadLetterInfo } from "../store/dead_letter_info.ts";
import { entryStagesFor } from "../routing/source_route.ts";
import { encodeRecordId } from "../../model/record/mod.ts";
import {
  type DeadLetterFilter,
  DeadLetterReader,
  keyOf,
  READ_COUNT,
  select,
} from "./dead_letter_reader.ts";
import { LetterLookup, type LetterLookupOptions } from "./letter_lookup.ts";
import { ReasonCounter } from "./reason_counter.ts";
import type { RecordSelection } from "./record_selection.ts";
import { UncommittedLetters, type UncommittedLettersOptions } from "./uncommitted_letters.ts";
import type { StoreParts } from "../store_parts.ts";

export type { DeadLetterFilter, DeadLetterPage } from "./dead_letter_reader.ts";

/** Nodes exchange this type and the next one as JSON. */
export type ReasonCount = {
  readonly pipelineId: string;
  readonly stageId: string;
  /** The error without the values of single records. */
  readonly reason: string;
  readonly count: number;
};

export type ReasonCounts = {
  readonly reasons: readonly ReasonCount[];
  /** Whether the reasons of all dead letters were read. */
  readonly isComplete: boolean;
};

/** A part of many dead letters that are replayed or discarded. */
export type DeadLetterRange = {
  /** The last one that is done; null to start with the first. */
  readonly after: DeadLetterKey | null;
  /** Position of the first one that is too new; null for now. */
  readonly end: number | null;
  /** Stop after so many. */
  readonly limit: number;
};

/** `next`: what remains. */
export type DeadLetterChange = {
  readonly count: number;
  readonly next?: Pick<DeadLetterRange, "after" | "end"> | undefined;
};

export type DeadLetterManagerOptions =
  & StoreParts
  & UncommittedLettersOptions
  & LetterLookupOptions
  & {
    /** What the store keeps of a dead letter during its replay, for other nodes to copy. */
    readonly keepReplayed: (letter: NewDeadLetter) => NewDeadLetter[];
    /** These dead letters have left the disk for good. */
    readonly onDiscarded: (letters: readonly FinishedReplays[]) => void;
  };

/** A dead letter, and the record to go on with. */
type SelectedLetter = { readonly deadLetter: StoredDeadLetter; readonly record: Uint8Array };

const UNCOMMITTED = "the committed offset has not passed some of the dead letters, " +
  "so their replay counts twice if the partition moves first";

/** Lists and replays the dead letters that are stored on this node. */
export class DeadLetterManager extends DeadLetterReader {
  readonly #options: DeadLetterManagerOptions;
  readonly #reasons: ReasonCounter;
  readonly #uncommitted: UncommittedLetters;
  readonly #lookup: LetterLookup;
  readonly #lock = new Semaphore(1);

  constructor(options: DeadLetterManagerOptions) {
    super(options.store);
    this.#options = options;
    this.#uncommitted = new UncommittedLetters(options);
    this.#lookup = new LetterLookup(options);
    this.#reasons = new ReasonCounter((stage) => this.read(stage, undefined), options.clock);
  }

  /** Size of all dead letters on this node. */
  get bytes(): number {
    return this.#options.store.deadLetterBytes;
  }

  /** From this size on, stages with new dead letters wait. */
  limitBytes = Infinity;

  get isFull(): boolean {
    return this.bytes >= this.limitBytes;
  }

  /** Dead letters from now on have this position or a higher one. */
  nextPosition(): number {
    return this.#options.store.nextDeadLetterPosition();
  }

  /** Counts dead letters by stage and reason. Those beyond a limit per stage have the reason "". */
  async reasons(pipelineId: string): Promise<ReasonCounts> {
    const reasons: ReasonCount[] = [];
    let isComplete = true;
    for (const stage of this.counts(pipelineId || undefined)) {
      const limit = Math.min(stage.count, DELIVERY_LIMITS.deadLettersWithReason);
      for (const [reason, count] of await this.#reasons.count({ ...stage, count: limit })) {
        reasons.push({ ...stage, reason, count });
      }
      if (stage.count === limit) continue;
      reasons.push({ ...stage, reason: "", count: stage.count - limit });
      isComplete = false;
    }
    return { reasons, isComplete };
  }

  /**
   * Delivers dead letters again, starting at the stage that they failed in. `selection` selects some by
   * their ids, and can correct their payloads. Those that fail again meanwhile aren't replayed twice.
   * Stops when the pipeline is full. Fails with ConveyorError: `failed_precondition` (an edit has
   * left no place for one, its stage writes files on another node, a correction is ambiguous, none is
   * committed), `resource_exhausted` (the pipeline is full already).
   */
  replay(
    filter: DeadLetterFilter,
    selection: RecordSelection,
    range: DeadLetterRange,
  ): Promise<DeadLetterChange> {
    return this.#exclusively(async () => {
      if (!await this.#prepare(filter, selection, range)) return this.#postpone(range);
      if (range.after === null) await this.#checkCorrections(filter, selection);
      if (range.after === null) await this.#uncommitted.waitForCommits();
      let hasUncommitted = false;
      const mayReplay = (record: Uint8Array, letter: StoredDeadLetter): boolean => {
        const state = this.#uncommitted.stateOf(letter);
        hasUncommitted ||= state === "can move";
        const mustWait = filter.needsCommit && state === "can move";
        // A damaged record can't be delivered.
        return record.length > 0 && !mustWait && state !== "has moved";
      };
      const requeue = (letters: readonly SelectedLetter[]) => this.#requeue(letters, filter);
      const change = await this.#change(filter, selection, range, requeue, mayReplay);
      if (change.count > 0 && range.after === null) this.#warnOfOverwrites(filter.pipelineId);
      if (hasUncommitted && !filter.needsCommit) {
        const warning = `${UNCOMMITTED}; dead replay --committed leaves them out`;
        this.#options.logger.warn(warning, { pipeline: filter.pipelineId });
      } else if (hasUncommitted && change.count === 0 && change.next === undefined) {
        const advice = "wait until the earlier records of the partition are finished";
        throw new ConveyorError("failed_precondition", `${UNCOMMITTED}; ${advice}`);
      }
      if (change.count > 0 || change.next === undefined) return change;
      const message = `pipeline ${JSON.stringify(filter.pipelineId)} is full; try again later`;
      throw new ConveyorError("resource_exhausted", message);
    });
  }

  /** Deletes dead letters; the ledger goes on counting them. */
  discard(
    filter: DeadLetterFilter,
    selection: RecordSelection,
    range: DeadLetterRange,
  ): Promise<DeadLetterChange> {
    return this.#exclusively(async () => {
      if (!await this.#prepare(filter, selection, range)) return this.#postpone(range);
      const removedDeadLetters: DeadLetterKey[] = [];
      const discarded: FinishedReplays[] = [];
      const change = await this.#change(filter, selection, range, (letters) => {
        for (const { deadLetter } of letters) {
          const { position, info } = deadLetter;
          const { failedAt } = decodeDeadLetterInfo(info);
          removedDeadLetters.push(keyOf(deadLetter));
          discarded.push({ first: position, last: position, failedAt });
        }
        return Promise.resolve(letters.length);
      });
      await this.#write({ removedDeadLetters });
      this.#options.onDiscarded(discarded);
      return change;
    });
  }

  stop(): void {
    this.#lookup.clear();
  }

  /**
   * Returns false if the lookup needs another request, so that each ends within its deadline. A client without a
   * limit does not expect that.
   */
  async #prepare(
    filter: DeadLetterFilter,
    selection: RecordSelection,
    { after, limit }: DeadLetterRange,
  ): Promise<boolean> {
    if (selection.selectsAll || limit > DELIVERY_LIMITS.replayIds) return true;
    const { pipelineId } = filter;
    const { clock } = this.#options;
    const deadline = clock.monotonic() + DELIVERY_LIMITS.letterScanMs;
    for (const stageId of this.#findStages(filter, after)) {
      while (!await this.#lookup.prepare({ pipelineId, stageId }, selection)) {
        if (clock.monotonic() >= deadline) return false;
      }
    }
    return true;
  }

  #postpone({ after, end }: DeadLetterRange): DeadLetterChange {
    return { count: 0, next: { after, end: end ?? this.nextPosition() } };
  }

  #findStages(filter: DeadLetterFilter, after: DeadLetterKey | null): string[] {
    return this.counts(filter.pipelineId)
      .map(({ stageId }) => stageId)
      .filter((id) => [id, ""].includes(filter.stageId) && id >= (after?.stageId ?? ""))
      .sort();
  }

  /** Reads at least the dead letters that the selection matches. */
  async *#readSelected(
    filter: DeadLetterFilter,
    selection: RecordSelection,
    after: DeadLetterKey | null,
  ): AsyncGenerator<StoredDeadLetter> {
    if (selection.selectsAll) return yield* this.read(filter, after ?? undefined);
    for (const stageId of this.#findStages(filter, after)) {
      const position = stageId === after?.stageId ? after.position : -1;
      yield* this.#lookup.read({ pipelineId: filter.pipelineId, stageId }, selection, position);
    }
  }

  #warnOfOverwrites(pipelineId: string): void {
    const { spec } = this.#options.pipelines.get(pipelineId) ?? {};
    const warning = spec && findReplayHazard(spec);
    if (warning !== undefined) this.#options.logger.warn(warning, { pipeline: pipelineId });
  }

  /** A correction must not overwrite other outputs of the same record. */
  async #checkCorrections(filter: DeadLetterFilter, selection: RecordSelection): Promise<void> {
    if (!selection.mayBeAmbiguous) return;
    for await (const deadLetter of this.#readSelected(filter, selection, null)) {
      if (select(filter, selection, deadLetter) !== undefined) selection.checkAmbiguity(deadLetter);
    }
  }

  /** Concurrent changes would take the same dead letters twice. */
  #exclusively<T>(change: () => Promise<T>): Promise<T> {
    return this.#lock.run(() => change().finally(() => this.#reasons.clear()));
  }

  /** Passes dead letters to `change` in groups. It stops when fewer are changed than passed. */
  async #change(
    filter: DeadLetterFilter,
    selection: RecordSelection,
    { after, end, limit }: DeadLetterRange,
    change: (letters: readonly SelectedLetter[]) => Promise<number>,
    isSelected: (record: Uint8Array, letter: StoredDeadLetter) => boolean = () => true,
  ): Promise<DeadLetterChange> {
    const firstNew = end ?? this.#options.store.nextDeadLetterPosition();
    let [count, done] = [0, after];
    let group: SelectedLetter[] = [];
    const changeGroup = async (): Promise<boolean> => {
      const changed = await change(group);
      const last = group[changed - 1];
      if (last !== undefined) done = keyOf(last.deadLetter);
      count += changed;
      const isComplete = changed === group.length;
      group = [];
      return isComplete;
    };
    for await (const deadLetter of this.#readSelected(filter, selection, after)) {
      const isLimitReached = count + group.length >= limit;
      if (isLimitReached || group.length === READ_COUNT) {
        const isComplete = await changeGroup();
        if (!isComplete || isLimitReached) return { count, next: { after: done, end: firstNew } };
      }
      if (deadLetter.position >= firstNew) continue;
      const record = select(filter, selection, deadLetter);
      if (record !== undefined && isSelected(record, deadLetter)) {
        group.push({ deadLetter, record });
      }
    }
    return await changeGroup() ? { count } : { count, next: { after: done, end: firstNew } };
  }

  /** One write adds the records and deletes the dead letters. Returns how many there was room for. */
  async #requeue(letters: readonly SelectedLetter[], filter: DeadLetterFilter): Promise<number> {
    const { buffer, audiences, clock, events, keepReplayed } = this.#options;
    const starts = letters.map(({ deadLetter }) => {
      const stageId = deadLetter.stageId || this.#findSourceStage(deadLetter);
      return { stageId, place: this.#checkStage({ ...deadLetter, stageId }, filter) };
    });
    const fitting = letters.slice(0, this.#freeCapacity(letters));
    const requeued = fitting.map(({ deadLetter, record }, i) => {
      const { pipelineId, info } = deadLetter;
      const { stageId, place } = starts[i]!;
      const { sourceId, partition: number, isUncounted, failedAt, createdRevision = 0 } =
        decodeDeadLetterInfo(info);
      // The ledger of a pipeline does not have the dead letters of its predecessors.
      const isInherited = createdRevision < buffer.backlog(pipelineId).ledger.createdRevision;
      if (isInherited && !isUncounted) buffer.addFinished(pipelineId, STATUS.dead, 1);
      const partition = buffer.source(sourceId).partition(number);
      const audience = audiences.get([pipelineId], stageId, isUncounted, place);
      // Without a number: the committed offset has passed the record already.
      const run = new RecordRun(audience, { first: 0n }, Uint32Array.of(record.length));
      const kept = keepReplayed({ ...deadLetter, payload: record });
      if (kept.length > 0) run.letters = [{ position: deadLetter.position, failedAt }];
      partition.add(run);
      buffer.replay(audience, 1);
      const head = encodeItemHead(encodeRecordId(sourceId, number, 0n), audience.id);
      return { run, partition, pipelineId, kept, item: { head, state: 1, payload: record } };
    });
    if (requeued.length === 0) return 0;
    const definitions = audiences.unstoredDefinitions();
    const positions = await this.#write({
      notes: definitions.notes,
      items: requeued.map(({ item }) => item),
      deadLetters: requeued.flatMap(({ kept }) => kept),
      removedDeadLetters: letters.slice(0, requeued.length).map(({ deadLetter }) =>
        keyOf(deadLetter)
      ),
    });
    definitions.markStored();
    for (const [i, { run, partition, pipelineId }] of requeued.entries()) {
      run.markStored(positions.slice(i, i + 1), clock.monotonic());
      events.onRecords(partition, [pipelineId]);
    }
    return requeued.length;
  }

  async #write(write: RecordWrite): Promise<readonly ItemPosition[]> {
    const positions = await this.#options.writer.write(write);
    if (positions !== undefined) return positions;
    throw new ConveyorError("unavailable", "the node is stopping");
  }

  /** Records that all pipelines of the letters have room for. */
  #freeCapacity(letters: readonly SelectedLetter[]): number {
    const pipelineIds = [...new Set(letters.map(({ deadLetter }) => deadLetter.pipelineId))];
    const { buffer } = this.#options;
    // Such a pipeline stays full until dead letters are removed.
    return this.isFull ? letters.length : buffer.freeCapacity(pipelineIds);
  }

  /** A dead letter of a deleted pipeline has no stage, so it starts at its source. */
  #findSourceStage({ pipelineId, info }: StoredDeadLetter): string {
    const { pipelines, plane } = this.#options;
    const routes = pipelines.get(pipelineId);
    const { sourceId } = decodeDeadLetterInfo(info);
    const [first, ...others] = routes ? entryStagesFor(routes, sourceId, plane.localState) : [];
    if (first !== undefined && others.length === 0) return first;
    const remedy = `create it with one stage for the source ${JSON.stringify(sourceId)}`;
    throw new ConveyorError(
      "failed_precondition",
      `pipeline ${JSON.stringify(pipelineId)} was deleted; to replay its dead letters, ${remedy}`,
    );
  }

  /** Returns the place for the replay. */
  #checkStage(
    { pipelineId, stageId, info }: StoredDeadLetter,
    { isForced }: DeadLetterFilter,
  ): ReplayPlace | undefined {
    const { spec, identities = new Map() } = this.#options.pipelines.get(pipelineId) ?? {};
    const { place } = decodeDeadLetterInfo(info);
    const { kind } = findPlacement(identities, stageId, place);
    const { nodeId } = this.#options;
    const refuse = (problem: string) =>
      new ConveyorError("failed_precondition", `pipeline ${JSON.stringify(pipelineId)} ${problem}`);
    const stage = JSON.stringify(stageId);
    if (spec === undefined || kind === "removed") {
      throw refuse(`has no stage ${stage}; restore the stage to replay its dead letters`);
    }
    if (kind === "mixed" && !isForced) {
      throw refuse(
        `was edited both before stage ${stage} and from there on, so a dead letter could skip a step ` +
          "or pass one twice; undo one of the edits, or replay at that stage with --force",
      );
    }
    const replayed = kind === "mixed" ? forcedPlace(identities, stageId, place) : place;
    if ([0, nodeId].includes(spec.nodeId)) return replayed;
    const stages = spec.stages.filter(({ stageType }) => stageType !== "source");
    if (localSteps({ ...spec, stages }).length === 0) return replayed;
    throw refuse(
      `writes files on node ${spec.nodeId}, but these dead letters are on node ${nodeId}; ` +
        `set node to ${nodeId} to replay them there, or save them with dead export`,
    );
  }
}
