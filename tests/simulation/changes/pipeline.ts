// What lies behind a source: a queue, a sink that applies changes, and the committed position.

import { Buffer } from "node:buffer";
import type { MirrorAccess, TargetTable } from "../../../lib/steps/capabilities/mirror_ports.ts";
import type { Progress, Push, ResumePoint, SourceRecord } from "../../../lib/steps/step.ts";
import type { Row, SimulatedDatabase } from "./database.ts";
import { readerOf } from "./log.ts";

/** The records of a push, or none for a mark. */
type Item = { readonly records: readonly SourceRecord[]; readonly after: ResumePoint };

const QUEUE_ITEMS = 4;

export class SimulatedPipeline {
  readonly copies = new Map<number, Row[]>();
  committed: ResumePoint | undefined;
  /** After the last item that the sink has applied. */
  #applied: ResumePoint | undefined;
  #queue: Item[] = [];
  #sequence = 0n;
  /** Whether a crash has made the sink get records twice. */
  hasRepeated = false;
  isStalled = false;

  constructor(private readonly database: SimulatedDatabase) {}

  /** Where a new run starts. */
  get latest(): ResumePoint | undefined {
    return this.#queue.at(-1)?.after ?? this.#applied;
  }

  readonly push: Push = async (given) => {
    const records = [...given];
    const { sequence, position } = records.at(-1)!;
    if (records[0]!.sequence <= this.#sequence) throw new RangeError("a number was used twice");
    if (records.at(-1)!.isWithinTransaction) throw new RangeError("a push has cut a transaction");
    this.#sequence = sequence;
    this.#queue.push({ records, after: { sequence, position } });
    while (this.#queue.length > QUEUE_ITEMS) {
      await new Promise<void>((resolve) => this.database.time.after(10, resolve));
    }
  };

  readonly progress: Progress = {
    usedUpTo: 0n,
    rebase: () => {},
    committed: () => ({ offset: 0n, position: this.committed?.position }),
    mark: (position) => {
      this.#queue.push({ records: [], after: { sequence: this.#sequence, position } });
    },
  };

  readonly mirrors: MirrorAccess = {
    sinksOf: () => ({ hasReplica: true, hasLog: false, hasPlainFiles: false }),
    versionOf: () => "",
    exclusionOf: () => undefined,
    isReplayed: () => false,
    request: () => Promise.resolve(),
    withMirrorSource: () => Promise.reject(new Error("only a SQL sink asks for it")),
    openTargetTables: () => ({
      of: ({ name }) => Promise.resolve([this.#copyOf(name)]),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    }),
  };

  #copyOf(table: string): TargetTable {
    const reader = readerOf((oid) => Promise.resolve(this.copies.get(oid)));
    const copy: TargetTable = {
      stageId: "sink",
      table,
      creates: true,
      names: new Map([["id", "id"], ["value", "value"]]),
      isDirect: true,
      obstacle: undefined,
      sharedWith: undefined,
      read: (task) => task(reader),
      plan: () => Promise.resolve({ obstacles: [] }),
      findUnused: () => Promise.resolve([]),
      async find() {
        const types = await reader.columns(table);
        const plain = { type: undefined, hasOtherZone: false, conversion: undefined };
        const columns = new Map(
          types.entries().map((
            [name, typeName],
          ) => [name, { ...plain, name, typeName, problem: undefined }]),
        );
        return {
          ...copy,
          exists: types.size > 0,
          columns,
          computed: [],
          conversions: new Map(),
          sourceTypes: new Map(),
        };
      },
    };
    return copy;
  }

  /** Delivers one item, or commits. */
  step(): void {
    if (this.isStalled) return;
    if (this.database.below(4) === 0) return void (this.committed = this.#applied);
    const item = this.#queue.shift();
    item?.records.forEach((record) => this.#apply(record));
    this.#applied = item?.after ?? this.#applied;
  }

  /** Loses all that is not committed. */
  crash(): void {
    this.hasRepeated ||= this.#applied !== this.committed;
    this.#queue = [];
    this.#applied = this.committed;
  }

  #apply({ payload, key, metadata }: SourceRecord): void {
    const oid = Number(metadata!.get("table")!.slice(1));
    const op = metadata!.get("op");
    const row = Object.values(JSON.parse(Buffer.from(payload).toString())).map(String);
    const rows = op === "truncate" ? [] : this.copies.get(oid) ?? [];
    this.copies.set(oid, rows);
    if (op === "truncate") return;
    const hasKey = key!.length > 0;
    const at = rows.findIndex(([id, value]) => id === row[0] && (hasKey || value === row[1]));
    if (at >= 0 && (hasKey || op === "delete")) rows.splice(at, 1);
    if (op !== "delete") rows.push([row[0]!, row[1]!]);
  }
}
