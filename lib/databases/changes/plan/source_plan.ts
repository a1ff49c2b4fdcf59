/** The plan of a running source: it blocks the first read, and keeps its warnings current. */
import { sleep } from "../../../base/wait.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { MirroredTables } from "../mirrored_tables.ts";
import type { TargetRows } from "../options.ts";
import type { LoggedDatabase, LoggedTable, Run } from "../ports.ts";
import { checkReplaceable, refuseRows } from "../target_rows.ts";
import { describeShortcuts, findObstacles, findUnusedConversions } from "./obstacles.ts";
import type { Obstacle, PlannedMirror } from "./planned_mirror.ts";

const POLL_MS = 1_000;
/** The target is read again so often while it has obstacles. */
const REVIEW_MS = 30_000;

export class SourcePlan<T extends LoggedTable> {
  /** The warnings that stand. They outlive a run. */
  readonly #shown: Record<"obstacles" | "conversions", readonly string[]>;

  constructor(
    private readonly log: {
      readonly tables: MirroredTables<T>;
      readonly database: LoggedDatabase<T>;
    },
    private readonly options: {
      readonly snapshot: boolean;
      readonly targetRows?: TargetRows | undefined;
    },
    private readonly run: Run,
  ) {
    this.#shown = run.context.keep("plan", () => ({ obstacles: [], conversions: [] }));
  }

  /** Throws all obstacles at once. Call before the first position is stored. */
  async check(): Promise<void> {
    const { log: { tables }, options: { targetRows } } = this;
    if (targetRows === "replace") await checkReplaceable(tables, tables.catalog.tables);
    await this.#warnOfConversions();
    const obstacles = await this.#withMirror(true, (it) => this.#findFirstObstacles(it));
    const texts = obstacles.map(({ text }) => text);
    const isBlocked = obstacles.some((it) => it.isCertain);
    this.#warn("obstacles", isBlocked ? [] : texts);
    if (!isBlocked) return;
    const numbered = texts.map((text, i) => `(${i + 1}) ${text}`);
    // The shortcuts come first, since a long reason is cut off.
    const list = [...describeShortcuts(obstacles), ...numbered].join("; ");
    throw new PermanentError(
      texts.length === 1 ? texts[0] : `the target has ${texts.length} obstacles: ${list}`,
    );
  }

  /** Follows edits of the pipeline and migrations of the source. Ends only with the run. */
  async watch(): Promise<never> {
    const { context: { mirrors, pipelineId, timers, clock }, signal } = this.run;
    let seen: { readonly version: unknown; readonly catalog: unknown } | undefined;
    for (let reviewAtMs = clock.monotonic() + REVIEW_MS;;) {
      await sleep(timers, POLL_MS, signal);
      const now = { version: mirrors?.versionOf(pipelineId), catalog: this.log.tables.catalog };
      const isSame = seen?.version === now.version && seen?.catalog === now.catalog;
      if (!isSame && await this.#warnOfConversions()) seen = now;
      if (this.#shown.obstacles.length === 0 || clock.monotonic() < reviewAtMs) continue;
      const left = await this.#withMirror(false, findObstacles).catch(() => undefined);
      if (left !== undefined) this.#warn("obstacles", left.map(({ text }) => text));
      reviewAtMs = clock.monotonic() + REVIEW_MS;
    }
  }

  async #findFirstObstacles(mirror: PlannedMirror): Promise<readonly Obstacle[]> {
    // Without a first read, the changes during a block would be lost.
    const mayBlock = this.options.snapshot;
    // A sink that cannot be reached reports that itself. Only `refuse` has to wait for it.
    const found = mayBlock ? await findObstacles(mirror).catch(() => undefined) : undefined;
    if (found !== undefined || mirror.targetRows !== "refuse") return found ?? [];
    const text = await refuseRows(mirror, new Set());
    return text === undefined ? [] : [{ text, isCertain: true }];
  }

  /** Returns false if the source cannot be read. */
  async #warnOfConversions(): Promise<boolean> {
    const unused = await this.#withMirror(false, findUnusedConversions).catch(() => undefined);
    if (unused !== undefined) this.#warn("conversions", unused);
    return unused !== undefined;
  }

  async #withMirror<R>(isNew: boolean, task: (mirror: PlannedMirror) => Promise<R>): Promise<R> {
    const { log: { tables, database }, run: { context, signal } } = this;
    await using copies = context.mirrors?.openTargetTables(context.pipelineId, signal);
    return await task({
      tables: tables.catalog.tables.map((it) => tables.toMirrored(it)),
      reader: database.rows(),
      copies: copies ?? { of: () => Promise.resolve([]) },
      targetRows: this.options.targetRows,
      isNew,
    });
  }

  #warn(topic: "obstacles" | "conversions", texts: readonly string[]): void {
    for (const key of new Set([...this.#shown[topic], ...texts])) {
      this.run.context.status.report({
        kind: "warning",
        code: topic === "obstacles" ? "database_setup" : "option_doubtful",
        key,
        text: texts.includes(key) ? key : undefined,
      });
    }
    this.#shown[topic] = texts;
  }
}
