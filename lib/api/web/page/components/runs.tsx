/** Runs of jobs as badges and as a grid. */
import type { JSX, TargetedKeyboardEvent } from "preact";
import type { Job, Run } from "../../../http/api/contract.ts";
import { formatCode } from "../format.ts";
import { addressOf } from "../state/address.ts";
import { Badge, type State } from "./basics.tsx";

const STATES: Readonly<Record<Run["status"], State>> = {
  succeeded: "flowing",
  running: "running",
  waiting: "held",
  dead_letters: "dead",
  incorrect: "incorrect",
  failed: "blocked",
  cancelled: "paused",
  skipped: "off",
};

export function addressOfRun(jobId: string, number: number): string {
  return addressOf(["jobs", jobId, "runs", String(number)]);
}

export function hasEnded({ status }: Pick<Run, "status">): boolean {
  return status !== "waiting" && status !== "running";
}

type BadgeProps = { readonly run: Pick<Run, "status" | "is_cancelling"> };

export function RunBadge({ run: { status, is_cancelling } }: BadgeProps): JSX.Element {
  return <Badge state={STATES[status]}>{is_cancelling ? "Cancelling" : formatCode(status)}</Badge>;
}

type GridProps = { readonly job: Job; readonly selected?: number | undefined };

/** It is one stop of the Tab key, since a job has up to 200 runs. Arrow keys move within it. */
export function RunGrid({ job, selected }: GridProps): JSX.Element | null {
  const { job_id: id, recent_runs: runs } = job;
  if (runs.length === 0) return null;
  const entry = runs.find(({ number }) => number === selected) ?? runs.at(-1);
  return (
    <ol class="runs" aria-label={`Runs of ${id}, the oldest first`} onKeyDown={moveFocus}>
      {runs.map((run) => {
        const label = `Run ${run.number}: ${formatCode(run.status).toLowerCase()}, ${run.subject}`;
        return (
          <li key={run.number}>
            <a
              class="key"
              href={addressOfRun(id, run.number)}
              data-state={STATES[run.status]}
              title={label}
              aria-label={label}
              aria-current={run.number === selected ? "true" : undefined}
              tabIndex={run === entry ? 0 : -1}
            />
          </li>
        );
      })}
    </ol>
  );
}

export function RunLegend(): JSX.Element {
  return (
    <ul class="row muted legend" aria-label="Marks of runs">
      {Object.entries(STATES).map(([status, state]) => (
        <li key={status} class="key" data-state={state}>{formatCode(status)}</li>
      ))}
    </ul>
  );
}

function moveFocus(event: TargetedKeyboardEvent<HTMLOListElement>): void {
  if (event.altKey || event.metaKey) return;
  const links = [...event.currentTarget.querySelectorAll("a")];
  const at = links.findIndex((link) => link === document.activeElement);
  const places: Readonly<Record<string, number>> = {
    ArrowLeft: at - 1,
    ArrowRight: at + 1,
    Home: 0,
    End: links.length - 1,
  };
  const next = links[places[event.key] ?? -1];
  if (next === undefined) return;
  event.preventDefault();
  next.focus();
}
