import { Buffer } from "node:buffer";
import { type Clock, messageOf, type Timers } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { FILE_SOURCE } from "../../../lib/connectors/file/source.ts";
import { type OpenSource, openSource } from "../../../lib/engine/catalog/open_step.ts";
import { testContext } from "../../../lib/steps/fixtures_test.ts";
import { StageNotices } from "../../../lib/steps/stage_notices.ts";
import { ON_NODE, type Progress, type Push, type ResumePoint } from "../../../lib/steps/step.ts";
import type { Random } from "../random.ts";
import type { Scenario } from "./scenario.ts";

/** A line that has arrived. */
export type Delivery = {
  readonly partition: number;
  readonly sequence: bigint;
  readonly text: string;
  /** All lines of its record. */
  readonly record: readonly string[];
  readonly at: number;
  /** False if a crash has lost its position. */
  readonly isCommitted: boolean;
};

export type Report = { readonly text: string; readonly at: number };

/** A record, or a position alone, that only the memory of the node has. */
type Accepted = { readonly point: ResumePoint; readonly text?: string };

type HostOptions = {
  readonly scenario: Scenario;
  readonly folder: string;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly trace: (line: string) => void;
};

type Run = { readonly abort: AbortController; readonly ended: Promise<void> };

const LISTING_MS = 1_000;

/** Does for the `file` source what a node does: it runs partitions, commits positions and delivers records. */
export class SourceHost {
  readonly deliveries: Delivery[] = [];
  /** Notices of vanished input, by key. */
  readonly notices = new Map<string, Report>();
  readonly warnings: Report[] = [];
  readonly errors: string[] = [];
  status: StageNotices | undefined;
  /** Until then, the buffer is full. */
  blockedUntil = 0;
  readonly #committed = new Map<number, ResumePoint>();
  readonly #accepted = new Map<number, Accepted[]>();
  readonly #runs = new Map<number, Run>();
  #listing: Run | undefined;

  constructor(private readonly options: HostOptions) {}

  start(): void {
    const { scenario: { path, format, multiline }, folder, clock, timers, trace } = this.options;
    const abort = new AbortController();
    const toReport = (text: string): Report => {
      trace(`report: ${text}`);
      return { text, at: clock.monotonic() };
    };
    const status = this.status = new StageNotices(clock, {
      onWarning: (text) => this.warnings.push(toReport(text)),
      store: (key, text) => {
        abort.signal.throwIfAborted();
        this.notices.set(key, toReport(text));
        return Promise.resolve();
      },
    });
    const context = testContext({
      clock,
      timers,
      status,
      mode: ON_NODE,
      files: { resolve: (path) => Promise.resolve(path) },
      positions: () =>
        new Map(this.#committed.keys().map((it) => [it, this.#latest(it)!.position])),
    });
    const options = {
      path: `${folder}/${path}`,
      follow: true,
      format,
      ...multiline && { multiline },
    };
    const source = openSource(FILE_SOURCE, options, context);
    this.#listing = { abort, ended: this.#list(source, abort.signal) };
  }

  async stop(how: "stop" | "crash"): Promise<void> {
    const runs = [this.#listing!, ...this.#runs.values()];
    for (const { abort } of runs) abort.abort();
    for (const [partition, accepted] of this.#accepted) {
      if (how === "stop") this.#commit(partition);
      const deliveredCount = this.options.random.integer(0, accepted.length + 1);
      for (const it of accepted.splice(0).slice(0, deliveredCount)) {
        this.#deliver(partition, it, false);
      }
    }
    await Promise.all(runs.map(({ ended }) => ended));
    this.#runs.clear();
  }

  async #list(source: OpenSource, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        const listed = await source.partitions(signal);
        for (const [partition, run] of this.#runs) {
          if (listed.includes(partition)) continue;
          run.abort.abort();
          await run.ended;
          this.#runs.delete(partition);
        }
        signal.throwIfAborted();
        for (const partition of listed.filter((it) => !this.#runs.has(it))) {
          const abort = new AbortController();
          this.#runs.set(partition, { abort, ended: this.#run(source, partition, abort.signal) });
        }
      } catch (error) {
        if (!signal.aborted) this.errors.push(messageOf(error));
      }
      await sleep(this.options.timers, LISTING_MS, signal).catch(() => {});
    }
  }

  async #run(source: OpenSource, partition: number, signal: AbortSignal): Promise<void> {
    const { scenario, clock, timers, random } = this.options;
    const from = this.#latest(partition);
    let sequence = from?.sequence ?? 0n;
    let isRebased = false;
    const push: Push = async (records) => {
      for (const { sequence: number, position, payload, error } of records) {
        while (clock.monotonic() < this.blockedUntil && random.chance(0.8)) {
          await sleep(timers, this.blockedUntil - clock.monotonic() + 1, signal);
        }
        signal.throwIfAborted();
        if (number <= sequence) throw new Error(`the number ${number} follows ${sequence}`);
        sequence = number;
        const line = Buffer.from(payload).toString();
        const text = scenario.format === "container" && !error ? JSON.parse(line).message : line;
        this.#accept(partition, { point: { sequence, position }, text });
        if (isRebased && scenario.isExactlyOnce) this.#commit(partition);
        isRebased = false;
      }
    };
    const progress: Progress = {
      usedUpTo: sequence,
      rebase: () => void (isRebased = true),
      committed: () => ({ offset: from?.sequence ?? 0n, position: from?.position }),
      mark: (position) => {
        if (!signal.aborted) this.#accept(partition, { point: { sequence, position } });
      },
    };
    try {
      await sleep(timers, random.between(0, 20), signal);
      await source.run({ partition, from, push, signal, progress });
    } catch (error) {
      if (!signal.aborted) this.errors.push(messageOf(error));
    }
  }

  #latest(partition: number): ResumePoint | undefined {
    return this.#accepted.get(partition)?.at(-1)?.point ?? this.#committed.get(partition);
  }

  #accept(partition: number, item: Accepted): void {
    const { timers, random, trace } = this.options;
    trace(`${partition}: ${item.text?.slice(0, 12) ?? Buffer.from(item.point.position)}`);
    const accepted = this.#accepted.get(partition) ?? [];
    this.#accepted.set(partition, accepted);
    if (accepted.push(item) > 1) return;
    timers.after(random.between(1, 200), () => this.#commit(partition));
  }

  #commit(partition: number): void {
    for (const item of this.#accepted.get(partition)!.splice(0)) {
      this.#deliver(partition, item, true);
      this.#committed.set(partition, item.point);
    }
  }

  #deliver(partition: number, { point: { sequence }, text }: Accepted, isCommitted: boolean): void {
    if (text === undefined) return;
    const at = this.options.clock.monotonic();
    const record = this.options.scenario.multiline ? text.split("\n") : [text];
    for (const text of record) {
      this.deliveries.push({ partition, sequence, text, record, at, isCommitted });
    }
  }
}
