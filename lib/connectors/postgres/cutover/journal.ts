/** The cut-over's side of a `ChangeJournal`. */
import { sleep } from "../../../base/wait.ts";
import { quoteText } from "../../../databases/cutover/plan/sql.ts";
import type {
  Baseline,
  ChangeJournal,
  Destination,
  SourceTable,
} from "../../../steps/capabilities/cutover/ports.ts";
import type { StepContext } from "../../../steps/step.ts";
import {
  HAS_JOURNAL,
  JOURNAL_CHECK_MS,
  JOURNAL_TABLE,
  journalNameOf,
} from "../write/changed_keys.ts";

/** The clock of the sink's node can be a little slower. */
const START_MS = 1.1 * JOURNAL_CHECK_MS;

export class PostgresJournal implements ChangeJournal {
  readonly #pipeline: string;
  /** The rows of this pipeline, to follow `from`. */
  readonly #own: string;

  constructor(
    private readonly destination: Pick<Destination, "run">,
    private readonly context: StepContext,
    private readonly signal: AbortSignal,
  ) {
    this.#pipeline = quoteText(context.pipelineId);
    this.#own = `${JOURNAL_TABLE} where pipeline = ${this.#pipeline}`;
  }

  async start(): Promise<void> {
    await this.#run(`
      create table if not exists ${JOURNAL_TABLE} (pipeline text, kind text, name text, digest bytea,
        value text not null, primary key (pipeline, kind, name, digest));
      delete from ${this.#own};
      insert into ${JOURNAL_TABLE} values (${this.#pipeline}, 'watch', '', '', '')`);
    await sleep(this.context.timers, START_MS, this.signal);
  }

  async saveBaselines(baselines: ReadonlyMap<string, Baseline>): Promise<void> {
    await this.#run(
      `insert into ${JOURNAL_TABLE} select ${this.#pipeline}, 'baseline', it->>0, '', it->>1
      from json_array_elements(${quoteText(JSON.stringify([...baselines]))}) it`,
    );
  }

  async readBaselines(): Promise<ReadonlyMap<string, Baseline>> {
    if ((await this.#run(HAS_JOURNAL)).length === 0) return new Map();
    // The planner has to know how few keys there are.
    await this.#run(`analyze ${JOURNAL_TABLE}`);
    const rows = await this.#run(`select name, value from ${this.#own} and kind = 'baseline'
      and exists (select from ${this.#own} and kind = 'watch')`);
    return new Map(rows.map(({ name, value }) => [name, JSON.parse(value)]));
  }

  async readKeys(table: SourceTable, limit: number): Promise<readonly string[] | undefined> {
    const rows = await this.#run(`select value from ${this.#keysOf(table)} limit ${limit + 1}`);
    const keys = rows.map(({ value }) => value);
    return keys.length > limit || keys.includes("") ? undefined : keys;
  }

  /** `offset` keeps the casts of the caller from the keys of other tables. */
  selectKeys(table: SourceTable): string {
    return `select value::json as key from ${this.#keysOf(table)} offset 0`;
  }

  /** The lock of the cut-over keeps another one from starting its journal meanwhile. */
  async remove(): Promise<void> {
    if ((await this.#run(HAS_JOURNAL)).length === 0) return;
    await this.#run(`delete from ${this.#own}`);
    const others = await this.#run(`select from ${JOURNAL_TABLE} where kind = 'watch' limit 1`);
    if (others.length === 0) await this.#run(`drop table ${JOURNAL_TABLE}`);
  }

  #keysOf(table: SourceTable): string {
    return `${this.#own} and kind = 'key' and name = ${quoteText(journalNameOf(table))}`;
  }

  async #run(statement: string): Promise<readonly Record<"name" | "value", string>[]> {
    return await this.destination.run(statement, this.signal) as Record<"name" | "value", string>[];
  }
}
