/** The tables of a sink, and what it knows of them. */
import { adviceOf } from "../../steps/advice.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import { isPartOfSourceName } from "../../steps/options/job_target.ts";
import { OpenTargets } from "../../steps/options/open_targets.ts";
import type { SinkContext } from "../../steps/step.ts";
import type { Dialect, Session } from "./dialect.ts";
import { definitionOf } from "./migration.ts";
import type { SqlOptions } from "./options.ts";
import { type IsInSource, type Known, Preparation } from "./preparation.ts";
import type { Row } from "./rows.ts";
import type { Column, TableShape } from "./table_shape.ts";
import type { Widening } from "./widening.ts";

export class Tables<C extends Column> {
  /** As of the last commit. */
  readonly known: OpenTargets<{ value?: Known<C> }>;
  #databaseId = 0;

  constructor(
    private readonly dialect: Dialect<C>,
    private readonly options: SqlOptions,
    private readonly context: Pick<
      SinkContext<"replica">,
      "pipelineId" | "status" | "mode" | "canReadAgain"
    >,
  ) {
    const isMirror = (options.deletes || options.createKey) &&
      options.table.expressions.every(isPartOfSourceName);
    const limit = isMirror ? STEP_LIMITS.mirroredTables : STEP_LIMITS.openTargets;
    this.known = new OpenTargets(() => ({}), undefined, limit);
  }

  /** The tables of the rows as they were at the last commit; undefined if the rows would change one. */
  expect(rows: readonly Row[]): ReadonlyMap<string, TableShape<C>> | undefined {
    const shapes = new Map<string, TableShape<C>>();
    for (const [name, own] of byTable(rows)) {
      const { shape: table, definition: known } = this.known.get(name).value ?? {};
      const definition = own[0]?.shape && definitionOf(own[0].shape);
      if (table === undefined || table.columns.length === 0) return undefined;
      if ((definition ?? known) !== known || table.missingColumns(own).size > 0) return undefined;
      shapes.set(name, table);
    }
    return shapes;
  }

  /** The rows of a table have one definition. Adds the tables to `prepared`, which is of this transaction. */
  async prepare(
    session: Session<C>,
    rows: readonly Row[],
    prepared: Map<string, Known<C>>,
    isInSource: IsInSource,
    widening?: Widening<C>,
  ): Promise<ReadonlyMap<string, TableShape<C>>> {
    if (session.databaseId !== this.#databaseId) this.known.clear();
    this.#databaseId = session.databaseId;
    const groups = byTable(rows);
    // In one order, so that calls which add columns do not deadlock.
    const names = this.options.create ? [...groups.keys()].sort() : [...groups.keys()];
    const preparations = names.map((name) => {
      const known = prepared.get(name) ?? this.known.get(name).value;
      const { dialect, options, context: { pipelineId, status, mode, canReadAgain } } = this;
      const advice = adviceOf(mode);
      const target = {
        dialect,
        options,
        pipelineId,
        status,
        advice,
        canReadAgain,
        session,
        name,
        isInSource,
      };
      return new Preparation(target, groups.get(name) as [Row], known);
    });
    await Promise.all(preparations.map((it) => it.read()));
    const shapes = new Map<string, TableShape<C>>();
    for (const preparation of preparations) {
      const known = await preparation.run(widening);
      prepared.set(preparation.target.name, known);
      shapes.set(preparation.target.name, known.shape);
    }
    return shapes;
  }
}

function byTable(rows: readonly Row[]): ReadonlyMap<string, readonly Row[]> {
  const [{ table = "" } = {}] = rows;
  const isOne = rows.length > 0 && rows.every((row) => row.table === table);
  return isOne ? new Map([[table, rows]]) : Map.groupBy(rows, (row) => row.table);
}
