import type { JSX } from "preact";
import type { ServiceSummary } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Badge, Notice } from "../../components/basics.tsx";
import { Filter } from "../../components/filter.tsx";
import { type Column, List } from "../../components/list.tsx";
import { formatCount, plural } from "../../format.ts";
import { query, setQuery } from "../../state/address.ts";
import { CheckpointsPanel } from "./checkpoints.tsx";
import { GroupPanel } from "./group.tsx";
import { GroupsPanel } from "./groups.tsx";
import { InstancesPanel } from "./instances.tsx";
import { OffsetsPanel } from "./offsets.tsx";
import { addressOfOpened } from "./opened.tsx";
import { Paged, pageOf } from "./paged.tsx";
import { SidecarsPanel } from "./sidecars.tsx";
import { WatermarksPanel } from "./watermarks.tsx";

/** Names in the notice of unhealthy services. */
const NAMED = 5;

export function ServicesPage(): JSX.Element {
  const name = query.value.get("service");
  const group = query.value.get("group");
  return (
    <div class="services">
      <h1>Services</h1>
      <UnhealthyNotice />
      <NamesPanel selected={name} />
      <div class="split">
        <GroupsPanel />
        <SidecarsPanel />
      </div>
      <ProgressPanels />
      {name !== null
        ? <InstancesPanel key={name} name={name} />
        : group !== null && <GroupPanel key={group} id={group} />}
    </div>
  );
}

/** Changes what the lists select. Each then starts at its first page. */
function select(parameter: string, value: string, lists: readonly string[]): void {
  const firstPages = Object.fromEntries(lists.map((list) => [`${list}-after`, undefined]));
  setQuery({ ...firstPages, [parameter]: value || undefined }, { replace: true });
}

function ProgressPanels(): JSX.Element {
  const name = query.value.get("of") ?? "";
  return (
    <>
      <label class="field">
        <span>Pipeline or id</span>
        <input
          type="search"
          placeholder="Selects offsets, checkpoints and watermarks"
          value={name}
          onInput={({ currentTarget }) =>
            select("of", currentTarget.value, ["offsets", "checkpoints", "watermarks"])}
        />
      </label>
      <OffsetsPanel name={name} />
      <CheckpointsPanel name={name} />
      <WatermarksPanel name={name} />
    </>
  );
}

function UnhealthyNotice(): JSX.Element | null {
  const { data } = useLive("GET /api/services", { health: "unhealthy", limit: NAMED });
  if (data === undefined || data.unhealthy_instances === 0) return null;
  const { services, next, unhealthy_instances: count, total_instances: total } = data;
  const verb = count === 1 ? "is" : "are";
  return (
    <Notice
      state="blocked"
      title={`${formatCount(count)} of ${plural(total, "instance")} ${verb} unhealthy`}
    >
      {services.map(({ name, healthy }) => (
        <p key={name}>
          <a href={addressOfOpened("service", name)}>{name}</a>
          {healthy === 0
            ? " has no healthy instance: its records wait."
            : ": its other instances get the records."}
        </p>
      ))}
      {next !== null && <p>There are more: select “Only unhealthy”.</p>}
    </Notice>
  );
}

function NamesPanel({ selected }: { readonly selected: string | null }): JSX.Element {
  const search = query.value.get("filter") ?? undefined;
  const health = query.value.has("health") ? "unhealthy" : undefined;
  const live = useLive("GET /api/services", { search, health, ...pageOf("services") });
  const empty = search !== undefined
    ? `No service matches “${search}”.`
    : health !== undefined
    ? "All services are healthy."
    : "No service is registered. Built-in steps need none.";
  return (
    <section class="panel" aria-labelledby="services">
      <header>
        <h2 id="services">By name</h2>
        <label class="push">
          <input
            type="checkbox"
            checked={health !== undefined}
            onChange={() => select("health", health ? "" : "unhealthy", ["services"])}
          />{" "}
          Only unhealthy
        </label>
        <div onInput={() => setQuery({ "services-after": undefined }, { replace: true })}>
          <Filter by="name" />
        </div>
      </header>
      <Paged list="services" live={live} empty={live.data?.services.length === 0 && empty}>
        {({ services }) => (
          <List
            labelledBy="services"
            columns={COLUMNS}
            rows={services.toSorted((a, b) => missing(b) - missing(a))}
            keyOf={({ name }) => name}
            isCurrent={({ name }) => name === selected}
          />
        )}
      </Paged>
    </section>
  );
}

function missing({ instances, healthy }: ServiceSummary): number {
  return Math.min(instances - healthy, 1);
}

const COLUMNS: readonly Column<ServiceSummary>[] = [
  {
    title: "Name",
    cell: ({ name }) => <a class="open" href={addressOfOpened("service", name)}>{name}</a>,
  },
  {
    title: "Instances",
    cell: ({ instances, healthy }) =>
      healthy === instances
        ? <Badge state="flowing">{formatCount(healthy)} healthy</Badge>
        : <Badge state="blocked">{formatCount(healthy)} of {formatCount(instances)} healthy</Badge>,
  },
  { title: "Type", cell: ({ type }) => type.charAt(0).toUpperCase() + type.slice(1) },
  { title: "Pipelines", label: "Pipelines", cell: ({ pipelines }) => pipelines.join(", ") },
  {
    title: "Version",
    label: "Version",
    isNumber: true,
    cell: ({ versions }) => versions.join(", "),
  },
];
