/** When a job runs. */
import { Fragment, type JSX } from "preact";
import type { Job } from "../../../../http/api/contract.ts";
import { Badge, Time } from "../../components/basics.tsx";
import { addressOf } from "../../state/address.ts";

type Props = { readonly job: Job };

export function Schedule({ job: { schedule, after } }: Props): JSX.Element {
  if (schedule === null && after.length === 0) return <span class="muted">Manual</span>;
  return (
    <>
      {schedule !== null && (
        <>
          <code>{schedule.cron}</code> {schedule.time_zone}
        </>
      )}
      {after.length > 0 && (schedule === null ? "After " : ", after ")}
      {after.map(({ job_id: id }, i) => (
        <Fragment key={id}>
          {i > 0 && ", "}
          <a class="above" href={addressOf(["jobs", id])}>{id}</a>
        </Fragment>
      ))}
    </>
  );
}

export function NextSlot({ job: { is_enabled, is_paused, next_slot } }: Props): JSX.Element | null {
  if (!is_enabled) return <Badge state="off">Disabled</Badge>;
  if (is_paused) return <Badge state="paused">Paused</Badge>;
  if (next_slot === null) return null;
  return <Time at={next_slot} precision={next_slot.endsWith(":00Z") ? "minutes" : "seconds"} />;
}

export function hasNextSlot({ is_enabled, is_paused, next_slot }: Job): boolean {
  return !is_enabled || is_paused || next_slot !== null;
}
