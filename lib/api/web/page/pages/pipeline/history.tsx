import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Pipeline } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";
import { Badge, type State, Time } from "../../components/basics.tsx";
import { Chart, type ChartLine, type ChartMark } from "../../components/chart.tsx";
import { Reason } from "../../components/reason.tsx";
import { formatCount, formatDuration, formatRate, formatUnreachable } from "../../format.ts";
import { query, setQuery } from "../../state/address.ts";
import { now } from "../../state/clock.ts";
import type { Lines } from "../../state/series.ts";
import { describeEvent, type History, type HistoryEvent, toLines } from "./history_series.ts";

/** Minutes by name. `Live` has a value for every second since the page was opened. */
const PERIODS = new Map([["Live", 0], ["1h", 60], ["6h", 360], ["24h", 1_440]]);
const DEFAULT_PERIOD = "24h";

/** A short history grows visibly, so it is read more often. */
const RELOAD_MS = { short: 5_000, long: 30_000 };
const SHORT_POINTS = 60;
const LABELS = 4;

const line = (name: string, state: State, label = name): ChartLine => ({ name, label, state });

const LIVE_CHARTS = [
  { lines: [line("accepted", "off"), line("finished", "flowing")], format: formatRate },
  { lines: [line("backlog", "held", "waiting")], format: formatCount },
  { lines: [line("lag", "held", "lag of the oldest record")], format: formatDuration },
];
const CHARTS = [
  {
    lines: [line("accepted", "off"), line("delivered", "flowing"), line("dead", "dead")],
    format: formatRate,
  },
  { lines: [line("backlog", "held", "waiting at the peak")], format: formatCount },
  { lines: [line("deadLetters", "dead", "dead letters")], format: formatCount },
  { lines: [line("lag", "held", "lag at the peak")], format: formatDuration },
];

const EVENT_STATES: Readonly<Record<string, State>> = {
  blocked: "blocked",
  unblocked: "flowing",
  paused: "paused",
  node_started: "held",
  node_stopped: "held",
};

type Props = { readonly pipeline: Pipeline; readonly live: Lines; readonly liveVersion: number };

/** Rates, backlog and dead letters over time, and the events that explain them. */
export function HistoryPanel({ pipeline, live, liveVersion }: Props): JSX.Element {
  const chosen = query.value.get("period") ?? "";
  const period = PERIODS.has(chosen) ? chosen : DEFAULT_PERIOD;
  const isLive = PERIODS.get(period) === 0;
  const { history, error } = useHistory(pipeline, PERIODS.get(period) || 60);
  const stored = useMemo(() => history && toLines(history, now.peek()), [history]);
  const lines = isLive ? live : stored;
  const events = history?.events ?? [];
  const marks = events.map((event): ChartMark => {
    return { at: Date.parse(event.at), state: EVENT_STATES[event.type] ?? "off" };
  });
  const unreachable = history?.unreachable_nodes ?? [];
  const problem = error ||
    (history?.is_recorded === false ? "There are too many pipelines to record this one." : "") ||
    (unreachable.length > 0 ? `${formatUnreachable(unreachable)}: that part is missing.` : "");
  const start = lines?.times[0];
  return (
    <section class="panel" aria-labelledby="history">
      <header>
        <h2 id="history">History</h2>
        {start !== undefined && (
          <span class="muted">
            since <Time at={start} />, by the {isLive ? "second" : "minute"}
          </span>
        )}
        <div class="periods push" role="group" aria-label="Period">
          {[...PERIODS.keys()].map((name) => (
            <button
              key={name}
              type="button"
              class="btn"
              aria-pressed={name === period}
              onClick={() => setQuery({ period: name }, { replace: true })}
            >
              {name}
            </button>
          ))}
        </div>
      </header>
      {problem !== "" && <p class="gaps why" data-state="held">{problem}</p>}
      <div class="body history">
        <div class="charts">
          {(isLive ? LIVE_CHARTS : CHARTS).map((chart, i) =>
            lines !== undefined && (
              <div key={`${isLive} ${i}`}>
                <Chart {...chart} series={lines} version={isLive ? liveVersion : 0} marks={marks} />
                <Axis times={lines.times} />
              </div>
            )
          )}
        </div>
        <Events events={events} />
      </div>
    </section>
  );
}

function Axis({ times }: Pick<Lines, "times">): JSX.Element | null {
  const [start, end] = [times[0], times.at(-1)];
  if (start === undefined || end === undefined) return null;
  const labels = Array.from({ length: LABELS }, (_, i) => start + (end - start) * i / (LABELS - 1));
  const precision = end - start < LABELS * 60_000 ? "seconds" : "minutes";
  return (
    <div class="axis" aria-hidden="true">
      {labels.map((at, i) => <Time key={i} at={at} precision={precision} />)}
    </div>
  );
}

function Events({ events }: { readonly events: readonly HistoryEvent[] }): JSX.Element {
  if (events.length === 0) return <p class="muted">No block, edit or restart in this period.</p>;
  return (
    <ol class="events" aria-label="Events" tabIndex={0}>
      {events.toReversed().map((event, i) => (
        <li key={i}>
          <Badge state={EVENT_STATES[event.type] ?? "off"}>{describeEvent(event)}</Badge>
          <small class="muted">
            <Time at={event.at} precision="seconds" />
          </small>
          {event.message !== "" && (
            <small>
              <Reason text={event.message} />
            </small>
          )}
        </li>
      ))}
    </ol>
  );
}

/** Reads it again at intervals, and when the pipeline changes. */
function useHistory({ id, version, state }: Pipeline, minutes: number) {
  const [loaded, setLoaded] = useState<{ history?: History; error: string }>({ error: "" });
  useEffect(() => {
    let isCurrent = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const load = async () => {
      let delayMs = RELOAD_MS.short;
      try {
        if (document.visibilityState === "visible") {
          const history = await call("GET /api/pipelines/{id}/history", { id, minutes });
          if (history.points.length > SHORT_POINTS) delayMs = RELOAD_MS.long;
          if (isCurrent) setLoaded({ history, error: "" });
        }
      } catch (error) {
        if (isCurrent) setLoaded((loaded) => ({ ...loaded, error: messageOf(error) }));
      }
      if (isCurrent) timer = setTimeout(load, delayMs);
    };
    void load();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [id, version, state, minutes]);
  return loaded;
}
