/** `exactlyOnce`: a transaction notes the ids of its records, and leaves out those that an earlier one has. */
import { hash } from "node:crypto";
import type { DeliveryId, Numbering, Owner } from "../../../model/record/mod.ts";
import {
  type ClusterMemory,
  PermanentError,
  type StepContext,
  StepUnavailableError,
} from "../../../steps/step.ts";
import type { Connection, Dialect, Session } from "../dialect.ts";
import type { Row } from "../rows.ts";
import type { Column } from "../table_shape.ts";
import { firstHead, generationOf, type Head, isFenced, nextHead, type Writer } from "./head.ts";
import { rangeOf } from "./id_list.ts";
import { createProgressTable, ProgressTable } from "./progress_table.ts";
import type { SqlOptions } from "../options.ts";
import { Audit, type InTransaction } from "./audit.ts";
import { isBehind } from "./setbacks.ts";
import { type Witness, Witnesses } from "./witnesses.ts";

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

const HAS_GONE_BACK = "the database has lost writes; comparing all partitions";
const HAS_LATER_RUNS = "the database has rows of later runs, so the data directory is an older " +
  "copy, and rows would be written twice; use the current directory, or empty the table and run " +
  "with --from-start";
const CLUSTER_IS_RESTORED = "the cluster was restored, so posts that waited at the time of its " +
  "backup can be written a second time; search the table for duplicates from that time";

export class Progress<C extends Column> {
  readonly #memory: ClusterMemory;
  readonly #witnesses: Witnesses;
  readonly #audit: Audit<C>;
  /** The first audit of the current connection. After any failure the sink has a new one. */
  #first: { readonly connection: Connection<C>; readonly ended: Promise<void> } | undefined;
  /** See `ProgressTable.findSchema`. */
  #schema = "";

  constructor(
    private readonly dialect: Dialect<C>,
    private readonly options: Pick<SqlOptions, "table" | "key">,
    private readonly context: StepContext,
    memory: ClusterMemory,
  ) {
    this.#memory = memory;
    this.#witnesses = new Witnesses(memory);
    this.#audit = new Audit(this.#witnesses, memory, context);
  }

  /** For `admit`. Read it before the transaction starts, whose snapshot can lack a later one. */
  get lastWrite(): Witness | undefined {
    const { last } = this.#witnesses;
    return last && this.#isCurrent(last) ? last : undefined;
  }

  /** Call before each write. */
  prepare(connection: Connection<C>, signal: AbortSignal): Promise<void> {
    if (this.#first?.connection !== connection) {
      this.#first = { connection, ended: this.#open(connection, signal) };
    }
    return this.#first.ended;
  }

  /** Does not connect before the first write. */
  async audit(connection: Connection<C>, signal: AbortSignal): Promise<void> {
    if (this.#witnesses.readAll().length === 0) return;
    const isPrepared = this.#first?.connection === connection;
    await this.prepare(connection, signal);
    if (isPrepared) await this.#compare(this.#transactionOn(connection, signal));
  }

  async admit(
    session: Session<C>,
    rows: readonly Row[],
    lastWrite: Witness | undefined,
  ): Promise<Admitted> {
    const writer = { cluster: await this.#memory.clusterId(), sink: this.#memory.sinkKey() };
    const table = new ProgressTable(this.dialect, session, this.context.pipelineId);
    // In one order, so that transactions do not deadlock.
    const lists = groupsOf(rows).map((group) => ({ group, list: this.#listOf(group.numbering) }))
      .sort((a, b) => a.list.localeCompare(b.list));
    if (lastWrite !== undefined && !lists.some(({ list }) => list === lastWrite.list)) {
      const stored = await table.readHead(lastWrite.list);
      if (isBehind({ witness: lastWrite, stored })) throw new StepUnavailableError(HAS_GONE_BACK);
    }
    const repeated = new Set<Row>();
    const witnesses: Witness[] = [];
    for (const { group, list } of lists) {
      const { writes, start, sink } = await this.#note(table, { ...group, ...writer }, repeated);
      witnesses.push({ list, ...group.numbering, writes, start, sink });
    }
    return {
      rows: repeated.size === 0 ? rows : rows.filter((row) => !repeated.has(row)),
      onCommitted: () => this.#witnesses.add(witnesses),
    };
  }

  async #open(connection: Connection<C>, signal: AbortSignal): Promise<void> {
    const inTransaction = this.#transactionOn(connection, signal);
    await createProgressTable(this.dialect, connection, signal);
    if (this.dialect.progress.selectSchema !== undefined) {
      this.#schema = await inTransaction((table) => table.findSchema(this.options.table.fixed));
    }
    await this.#compare(inTransaction);
  }

  #compare(inTransaction: InTransaction<C>): Promise<void> {
    return this.#audit.run(
      this.#witnesses.readAll().filter((it) => this.#isCurrent(it)),
      inTransaction,
    );
  }

  #transactionOn(connection: Connection<C>, signal: AbortSignal): InTransaction<C> {
    const { dialect, context: { pipelineId } } = this;
    return (body) =>
      connection.transaction(
        signal,
        (session) => body(new ProgressTable(dialect, session, pipelineId)),
      )
        .catch((error: unknown) => {
          throw dialect.toTableError(error);
        });
  }

  /** Returns the new head, and adds to `repeated`. */
  async #note(table: ProgressTable<C>, group: Group & Writer, repeated: Set<Row>): Promise<Head> {
    const { numbering, owner, rows, ids } = group;
    const listsOf = (generation: string): readonly [string, string] => [
      this.#listOf(numbering, ["open", generation]),
      this.#listOf(numbering, ["kept", generation]),
    ];
    const list = this.#listOf(numbering);
    const [open, kept] = listsOf(generationOf(group));
    const range = rangeOf(ids);
    const witness = this.#witnesses.get(list);
    const [stored, written] = await Promise.all([
      table.lockHead(list),
      table.readIds([open, kept], range),
    ]);
    if (stored === undefined && await this.#adopt(table, numbering)) {
      return await this.#note(table, group, repeated);
    }
    const before = stored?.head ?? firstHead(numbering);
    const head = nextHead(before, group, range);
    const isSetBack = witness && this.#isCurrent(witness) &&
      (isBehind({ witness, stored }) || head.setback === "blocked");
    if (isSetBack) throw new StepUnavailableError(HAS_GONE_BACK);
    this.#checkWriter(before, group);
    const isSame = head.generation === before.generation;
    if (!isSame && before.generation === generationOf({ numbering, cluster: before.cluster })) {
      this.context.status.report({
        kind: "warning",
        code: "records_sent_again",
        isEvent: true,
        key: "restored cluster",
        text: CLUSTER_IS_RESTORED,
      });
    }
    const finished = owner !== undefined && isSame ? BigInt(before.offset) : -1n;
    const fresh = ids.filter((id, i) => {
      const isNew = id.number > finished && !written.has(id);
      if (!isNew) repeated.add(rows[i] as Row);
      return isNew;
    });
    // The lost rows are older and would replace these, so these are written once more after them.
    const keepsIds = head.setback === undefined || !this.options.key?.length;
    const warning = isSame || before.generation === "" ? stored?.warning : undefined;
    await Promise.all([
      table.writeHead(list, { head, warning }, stored === undefined),
      // A record that passes the steps again can become a dead letter, although it is written.
      head.attempt !== before.attempt && table.moveIds(...listsOf(before.generation)),
      isSame && head.offset !== before.offset && table.deleteIds(open, before.offset, head.offset),
      keepsIds && fresh.length > 0 &&
      table.addIds(owner === undefined ? kept : open, head.writes, fresh),
    ]);
    return head;
  }

  #checkWriter(head: Head, writer: Writer): void {
    if (isFenced(head, writer)) {
      if (this.context.mode.job === undefined) {
        throw new StepUnavailableError(`another node has taken partition ${head.partition} over`);
      }
      throw new PermanentError(HAS_LATER_RUNS);
    }
    const twin = head.sink && head.sink !== writer.sink && this.#memory.findOtherSink(head.sink);
    if (twin) {
      throw new PermanentError(
        `stage ${twin} writes to the same table; send both branches to one sink`,
      );
    }
  }

  /** Takes over the lists that 0.4.0 has named without the schema. Returns whether there were any. */
  async #adopt(table: ProgressTable<C>, numbering: Numbering): Promise<boolean> {
    const older = this.#listOf(numbering, [], "");
    const { head } = older !== this.#listOf(numbering) && await table.lockHead(older) || {};
    if (head === undefined || head.sink !== undefined) return false;
    for (const kind of [[], ["open", head.generation], ["kept", head.generation]]) {
      await table.moveIds(this.#listOf(numbering, kind, ""), this.#listOf(numbering, kind));
    }
    return true;
  }

  /** False if it is of an earlier pipeline, table or input, or the offset was reset since. */
  #isCurrent(witness: Witness): boolean {
    const { generation } = this.#memory.findPartition(witness) ?? {};
    return generation !== undefined && (witness.generation ?? generation) === generation &&
      witness.list === this.#listOf(witness);
  }

  #listOf(
    { sourceId, partition, input }: Omit<Numbering, "generation">,
    kind: readonly string[] = [],
    schema: string = this.#schema,
  ): string {
    const { source: written } = this.options.table;
    const pipeline = [this.context.pipelineId, this.#memory.createdAt];
    const target = schema === "" ? written : [schema, written];
    const name = JSON.stringify([...pipeline, target, sourceId, partition, input, ...kind]);
    return hash("sha256", name, "hex").slice(0, 32);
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
