/** `exactlyOnce`: a transaction notes the ids of its records, and leaves out those that an earlier one has. */
import { hash } from "node:crypto";
import { z } from "zod";
import type { DeliveryId, Numbering, Owner } from "../../../../model/record/mod.ts";
import {
  type ClusterMemory,
  PermanentError,
  type StepContext,
  StepUnavailableError,
} from "../../../step.ts";
import { type Dialect, PROGRESS_TABLE, type Session } from "../dialect.ts";
import type { Row } from "../rows.ts";
import type { Column } from "../table_shape.ts";
import {
  describeSetback,
  firstHead,
  generationOf,
  isFenced,
  nextHead,
  type Writer,
} from "./head.ts";
import { rangeOf } from "./id_list.ts";
import { ProgressTable } from "./progress_table.ts";

/** A committed write. */
const WITNESS = z.object({
  list: z.string(),
  sourceId: z.string(),
  partition: z.number(),
  input: z.string(),
  writes: z.number(),
});

type Witness = Readonly<z.output<typeof WITNESS>>;

/** The rows of a transaction that have one numbering and one owner. */
type Group = {
  readonly numbering: Numbering;
  readonly owner: Owner | undefined;
  readonly rows: Row[];
  readonly ids: DeliveryId[];
};

export type Admitted = {
  /** Those that no earlier transaction has written, in their order. */
  readonly rows: readonly Row[];
  readonly onCommitted: () => void;
};

/** Partitions whose last write a sink remembers. */
const KNOWN_WRITES = 10_000;

export class Progress<C extends Column> {
  /** By the list of the head. */
  readonly #writes = new Map<string, number>();
  #checked: unknown;

  /** `table`: the option, as it is written. */
  constructor(
    private readonly dialect: Dialect<C>,
    private readonly table: string,
    private readonly context: StepContext,
  ) {}

  /** `connection`: the first write on each also looks whether the database has gone back. */
  async admit(session: Session<C>, rows: readonly Row[], connection: unknown): Promise<Admitted> {
    const { dialect, context: { pipelineId, status } } = this;
    const cluster = await this.#memory.clusterId();
    const table = new ProgressTable(dialect, session, pipelineId);
    const witness = this.#readWitness();
    const groups = groupsOf(rows);
    if (witness !== undefined && connection !== this.#checked) {
      const numbering = { ...witness, generation: -1 };
      groups.push({ numbering, owner: undefined, rows: [], ids: [] });
    }
    const repeated = new Set<Row>();
    const witnesses: Witness[] = [];
    const warnings = new Map<string, string | undefined>();
    // In one order, so that transactions do not deadlock.
    const lists = groups.map((group) => ({ group, list: this.#listOf(group.numbering) }))
      .sort((a, b) => a.list.localeCompare(b.list));
    for (const { group, list } of lists) {
      const known = Math.max(
        this.#writes.get(list) ?? 0,
        witness?.list === list ? witness.writes : 0,
      );
      const { writes, warning } = await this.#note(table, { ...group, cluster }, known, repeated);
      const { sourceId, partition, input } = group.numbering;
      witnesses.push({ list, sourceId, partition, input, writes });
      warnings.set(list, warning);
    }
    return {
      rows: repeated.size === 0 ? rows : rows.filter((row) => !repeated.has(row)),
      onCommitted: () => {
        this.#checked = connection;
        if (this.#writes.size > KNOWN_WRITES) this.#writes.clear();
        for (const { list, writes } of witnesses) this.#writes.set(list, writes);
        for (const [list, warning] of warnings) status.setWarning(`progress ${list}`, warning);
        this.#memory.noteWrite(JSON.stringify(witnesses.at(-1)));
      },
    };
  }

  /** `known`: writes of the partition that were committed. Adds to `repeated`. */
  async #note(
    table: ProgressTable<C>,
    group: Group & Writer,
    known: number,
    repeated: Set<Row>,
  ): Promise<{ readonly writes: number; readonly warning: string | undefined }> {
    const { numbering, owner, rows, ids } = group;
    const listsOf = (generation: string) =>
      [
        this.#listOf(numbering, "open", generation),
        this.#listOf(numbering, "kept", generation),
      ] as const;
    const [list, generation] = [this.#listOf(numbering), generationOf(group)];
    const [open, kept] = listsOf(generation);
    const range = rangeOf(ids);
    const [stored, written] = await Promise.all([
      table.lockHead(list),
      table.readIds([open, kept], range),
    ]);
    const before = stored?.head ?? firstHead(numbering);
    if (isFenced(before, group)) {
      throw new StepUnavailableError(`another node has taken partition ${before.partition} over`);
    }
    const head = nextHead({ ...before, writes: Math.max(before.writes, known) }, group, range.last);
    const isSame = head.generation === before.generation;
    const finished = owner !== undefined && isSame ? BigInt(before.offset) : -1n;
    const fresh = ids.filter((id, i) => {
      const isNew = id.number > finished && !written.has(id);
      if (!isNew) repeated.add(rows[i] as Row);
      return isNew;
    });
    const setback = before.writes < known ? describeSetback(before, PROGRESS_TABLE) : undefined;
    const warning = setback ?? (isSame || before.generation === "" ? stored?.warning : undefined);
    await Promise.all([
      table.writeHead(list, { head, warning }, stored === undefined),
      // A record that passes the steps again can become a dead letter, although it is written.
      head.attempt !== before.attempt && table.moveIds(...listsOf(before.generation)),
      isSame && head.offset !== before.offset && table.deleteIds(open, before.offset, head.offset),
      fresh.length > 0 && table.addIds(owner === undefined ? kept : open, head.writes, fresh),
    ]);
    return { writes: head.writes, warning };
  }

  /** Undefined if it is of an earlier pipeline or table. */
  #readWitness(): Witness | undefined {
    let witness: Witness;
    try {
      witness = WITNESS.parse(JSON.parse(this.#memory.lastWrite() ?? ""));
    } catch {
      return undefined;
    }
    return witness.list === this.#listOf(witness) ? witness : undefined;
  }

  #listOf(
    { sourceId, partition, input }: Omit<Numbering, "generation">,
    ...kind: string[]
  ): string {
    const pipeline = [this.context.pipelineId, this.#memory.createdAt];
    const name = JSON.stringify([...pipeline, this.table, sourceId, partition, input, ...kind]);
    return hash("sha256", name, "hex").slice(0, 32);
  }

  get #memory(): ClusterMemory {
    const { memory } = this.context;
    if (memory === undefined) throw new PermanentError("exactlyOnce is for the sink of a pipeline");
    return memory;
  }
}

function groupsOf(rows: readonly Row[]): Group[] {
  const groups = new Map<string, Group>();
  let last: Group | undefined;
  for (const row of rows) {
    const { deliveryId: id, delivery: { owner } = {} } = row.record;
    if (id === undefined) throw new StepUnavailableError("the pipeline is being edited");
    const { numbering } = id;
    if (last?.numbering !== numbering || last.owner !== owner) {
      const name = JSON.stringify([numbering, owner?.epoch]);
      last = { rows: [], ids: [], ...groups.get(name), numbering, owner };
      groups.set(name, last);
    }
    last.rows.push(row);
    last.ids.push(id);
  }
  return [...groups.values()];
}
