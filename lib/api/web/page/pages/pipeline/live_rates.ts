/** Rates and lag of a pipeline since the page was opened. */
import type { Pipeline } from "../../../../http/api/contract.ts";
import { Series } from "../../state/series.ts";

/** The finished rate is an average over this many measurements. */
const AVERAGED = 10;

type Count = { readonly at: number; readonly finished: number };

export class LiveRates {
  readonly series = new Series(["accepted", "finished", "backlog", "lag"]);
  /** The newest counts. */
  #counts: Count[] = [];

  add(pipeline: Pipeline, at: number): void {
    const { accepted, waiting } = pipeline.ledger;
    this.#counts = [...this.#counts, { at, finished: accepted - waiting }].slice(-AVERAGED - 1);
    this.series.add(at, {
      accepted: pipeline.accepted_per_second,
      finished: this.finishedPerSecond,
      backlog: pipeline.backlog,
      lag: pipeline.backlog === 0 ? 0 : pipeline.oldest_waiting_ms,
    });
  }

  get finishedPerSecond(): number | null {
    const [first] = this.#counts;
    const last = this.#counts.at(-1);
    if (first === undefined || last === undefined || last.at === first.at) return null;
    return Math.max((last.finished - first.finished) / ((last.at - first.at) / 1_000), 0);
  }
}

const byPipeline = new Map<string, LiveRates>();

export function liveRatesOf(id: string): LiveRates {
  const known = byPipeline.get(id);
  if (known !== undefined) return known;
  const created = new LiveRates();
  byPipeline.set(id, created);
  return created;
}
