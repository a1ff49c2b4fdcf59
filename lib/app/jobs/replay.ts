/**
 * Delivers the dead letters of a file again. The file stays as it is until no replayed record waits, so a
 * replayed record that a killed run has left in the store is still in the file.
 */
import { ConveyorError, createProblem, FatalError, type Problem } from "../../base/mod.ts";
import { type Partition, type Slice, STATUS } from "../../engine/buffer/mod.ts";
import { encodeDeadLetterInfo, RecordSelection } from "../../engine/mod.ts";
import { identitiesOf } from "../../engine/catalog/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";
import {
  drop,
  findEntry,
  KEYS_STAMP,
  type ReadRejects,
  type RejectedRecord,
  type Sinks,
  takeWaiting,
  type Warn,
} from "../../loads/mod.ts";
import type { JobNode } from "./job_node.ts";

/** The limits of one write. */
const GROUP_RECORDS = 1_000;
const GROUP_BYTES = 4 * 2 ** 20;

export class Replay {
  /** Dead letters that have entered their pipeline, from the start of the file. */
  count = 0;
  /** Undefined at the end of the file. */
  #next: RejectedRecord | undefined;
  /** The sinks that have the keys of a table, and those keys as its dead letters name them. */
  #lent: { readonly sinks: Sinks; readonly keys: string } | undefined;
  readonly #errors: Problem[] = [];

  private constructor(
    private readonly node: JobNode,
    private readonly letters: AsyncGenerator<RejectedRecord>,
    /** Where the dead letters continue, by `placeKeyOf`. */
    private readonly stageIds: ReadonlyMap<string, string>,
  ) {}

  /** Throws FatalError unless every dead letter has its place in the pipelines. */
  static async open(
    node: JobNode,
    read: ReadRejects,
    warn: Warn,
  ): Promise<Replay> {
    const stageIds = new Map<string, string>();
    for await (const letter of read()) {
      const key = placeKeyOf(letter);
      if (!stageIds.has(key)) stageIds.set(key, findStageId(node, letter, warn));
    }
    const replay = new Replay(node, read(), stageIds);
    await replay.#advance();
    return replay;
  }

  /** Whether all dead letters of the pipelines have entered them. */
  get hasEnded(): boolean {
    return this.#next === undefined;
  }

  /** Adds as many as there is room for. */
  async feed(sinks: ReadonlyMap<string, Sinks>): Promise<void> {
    while (this.#next !== undefined) {
      const { pipelineId } = this.#next;
      const key = placeKeyOf(this.#next);
      const keys = keysOf(this.#next);
      if (!await this.#lend(sinks.get(pipelineId) as Sinks, keys)) return;
      const room = Math.min(GROUP_RECORDS, this.node.records.buffer.freeCapacity([pipelineId]));
      const group: RejectedRecord[] = [];
      for (let bytes = 0; group.length < room && bytes < GROUP_BYTES; await this.#advance()) {
        const letter: RejectedRecord | undefined = this.#next;
        if (letter === undefined || placeKeyOf(letter) !== key || keysOf(letter) !== keys) break;
        group.push(letter);
        bytes += letter.record.length;
      }
      if (group.length === 0) return;
      await this.#requeue(pipelineId, this.stageIds.get(key) ?? "", group);
      this.count += group.length;
    }
  }

  /** Gives the sinks their own options again. Returns the errors of all their commits. */
  async endKeys(commits: boolean): Promise<Problem[]> {
    const { errors = [] } = await this.#lent?.sinks.commit(commits) ?? {};
    this.#lent = undefined;
    this.#errors.push(
      ...errors.map(({ code, text, failureKind }) => createProblem(code, { text, failureKind })),
    );
    return [...this.#errors];
  }

  async close(): Promise<void> {
    await this.letters.return(undefined);
  }

  /** Returns false while records wait that need other keys. */
  async #lend(sinks: Sinks, keys: string | undefined): Promise<boolean> {
    const lent = this.#lent;
    if (keys === lent?.keys && (lent === undefined || lent.sinks === sinks)) return true;
    if (countReplayed(this.node) > 0) return false;
    await this.endKeys(true);
    if (keys === undefined) return true;
    sinks.reopen(JSON.parse(keys), false);
    this.#lent = { sinks, keys };
    return true;
  }

  async #advance(): Promise<void> {
    this.#next = (await this.letters.next()).value;
  }

  /** They become dead letters of the node, and are replayed as on any other. */
  async #requeue(
    pipelineId: string,
    stageId: string,
    group: readonly RejectedRecord[],
  ): Promise<void> {
    const { store, records } = this.node;
    const { ledger } = records.buffer.backlog(pipelineId);
    const deadLetters = group.map(({ record: payload, place }) => {
      const { sourceId, partition } = new StepRecord(payload);
      const info = encodeDeadLetterInfo({
        ...{ error: "the pipeline was full", attempts: 0, failedAt: 0 },
        ...{ sourceId, partition, sequence: "0", place },
        createdRevision: ledger.createdRevision,
      });
      return { pipelineId, stageId, position: store.nextDeadLetterPosition(), info, payload };
    });
    ledger.accept(group.length);
    ledger.settle(STATUS.dead, group.length);
    ledger.remove(STATUS.dead, group.length);
    await records.writer.write({ deadLetters });
    const first = deadLetters[0]!.position;
    const after = { pipelineId, stageId, position: first - 1 };
    const range = { after, end: first + group.length, limit: group.length };
    await records.deadLetters.replay({ pipelineId, stageId }, new RecordSelection(undefined), range)
      .catch((error: unknown) => {
        // Those without room go back to the file.
        if (!(error instanceof ConveyorError && error.code === "resource_exhausted")) throw error;
      });
  }
}

function keysOf({ record }: RejectedRecord): string | undefined {
  return new StepRecord(record).metadata.get(KEYS_STAMP);
}

function placeKeyOf({ pipelineId, stageId, place, sinks }: RejectedRecord): string {
  return JSON.stringify([pipelineId, stageId, place, sinks]);
}

function findStageId(node: JobNode, letter: RejectedRecord, warn: Warn): string {
  const spec = node.specs.find(({ id }) => id === letter.pipelineId);
  const entry = findEntry(spec ? identitiesOf(spec) : new Map(), letter);
  if (entry.kind === "found") {
    if (entry.warning !== undefined) {
      warn(createProblem("earlier_state", { pipelineId: letter.pipelineId, text: entry.warning }));
    }
    return entry.stageId;
  }
  const ids = spec?.stages.map(({ id }) => id).join(", ");
  throw new FatalError(
    `${letter.location}: ${entry.problem}; nothing was replayed; undo the edit, or in such lines ` +
      `remove the field place and set stage_id to the stage at which they continue (${ids})`,
  );
}

/** Those that wait. */
export function countReplayed({ specs, records }: JobNode): number {
  return specs.reduce((sum, { id }) => sum + records.buffer.backlog(id).replays.waiting, 0);
}

/** For those that a killed run has left. */
export async function dropReplayed(node: JobNode): Promise<void> {
  for (const [partition, slice] of takeReplayed(node)) await drop(node.records, partition, slice);
}

/** Makes dead letters again of those that wait. Delivery must not have started. */
export async function giveUpReplayed(node: JobNode): Promise<void> {
  const reason = { stageId: "", error: "the replay has ended before it was delivered" };
  for (const [lane, slice] of takeReplayed(node)) {
    await node.records.writer.giveUp(lane, slice, reason);
  }
}

function* takeReplayed({ records, specs }: JobNode): Generator<[Partition, Slice]> {
  for (const source of records.buffer.sources()) {
    for (const partition of source.partitions()) {
      for (const { id } of specs) {
        for (const slice of takeWaiting(partition, id, "replayed")) yield [partition, slice];
      }
    }
  }
}
