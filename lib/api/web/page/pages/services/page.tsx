import type { JSX } from "preact";
import type { ServiceSummary } from "../../../../http/api/contract.ts";
import { type Live, useLive } from "../../api/live.ts";
import { Badge, Notice } from "../../components/basics.tsx";
import { Filter } from "../../components/filter.tsx";
import { Bones, type Column, List } from "../../components/list.tsx";
import { formatCount, plural } from "../../format.ts";
import { addressOf, query, setQuery } from "../../state/address.ts";
import { GroupsPanel } from "./groups.tsx";
import { InstancesPanel } from "./instances.tsx";
import { OffsetsPanel } from "./offsets.tsx";
import { SidecarsPanel } from "./sidecars.tsx";
import { CheckpointsPanel } from "./checkpoints.tsx";
import { WatermarksPanel } from "./watermarks.tsx";

const SHOWN = 100;

export function ServicesPage(): JSX.Element {
  const search = query.value.get("filter") ?? undefined;
  const live = useLive("GET /api/services", { search, limit: SHOWN });
  const name = query.value.get("service") ?? undefined;
  return (
    <>
      <h1>Services</h1>
      <UnhealthyNotice services={live.data?.services ?? []} />
      <section class="panel" aria-labelledby="services">
        <header>
          <h2 id="services">By name</h2>
          <Filter by="name" />
        </header>
        <Rows live={live} search={search} selected={name} />
        {live.data?.next && (
          <footer class="muted">The first {SHOWN} names. Filter to find others.</footer>
        )}
      </section>
      {name !== undefined && <InstancesPanel key={name} name={name} />}
      <div class="split">
        <GroupsPanel />
        <SidecarsPanel />
      </div>
      <ProgressPanels />
    </>
  );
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
            setQuery({ of: currentTarget.value || undefined }, { replace: true })}
        />
      </label>
      <OffsetsPanel name={name} />
      <CheckpointsPanel name={name} />
      <WatermarksPanel name={name} />
    </>
  );
}

function UnhealthyNotice({ services }: { readonly services: readonly ServiceSummary[] }) {
  const affected = services.filter(({ instances, healthy }) => healthy < instances);
  if (affected.length === 0) return null;
  const sum = (list: readonly ServiceSummary[], value: (one: ServiceSummary) => number) =>
    list.reduce((total, one) => total + value(one), 0);
  const unhealthy = sum(affected, ({ instances, healthy }) => instances - healthy);
  const without = affected.filter(({ healthy }) => healthy === 0).map(({ name }) => name);
  const total = plural(sum(services, ({ instances }) => instances), "instance");
  return (
    <Notice
      state="blocked"
      title={`${formatCount(unhealthy)} of ${total} ${unhealthy === 1 ? "is" : "are"} unhealthy`}
    >
      {without.length > 0
        ? `No instance of ${without.join(", ")} is left: its records wait.`
        : `The other instances of ${affected.map(({ name }) => name).join(", ")} get the records.`}
    </Notice>
  );
}

type RowsProps = {
  readonly live: Live<{ services: ServiceSummary[] }>;
  readonly search: string | undefined;
  readonly selected: string | undefined;
};

function Rows({ live: { data, error }, search, selected }: RowsProps): JSX.Element {
  if (data === undefined) {
    return error === undefined ? <Bones count={4} /> : <p class="body">{error}</p>;
  }
  if (data.services.length === 0) {
    return (
      <p class="body muted">
        {search === undefined
          ? "No service is registered. Built-in steps need none."
          : `No service matches “${search}”.`}
      </p>
    );
  }
  const rows = [...data.services].sort((a, b) => missing(b) - missing(a));
  return (
    <List
      labelledBy="services"
      columns={COLUMNS}
      rows={rows}
      keyOf={({ name, type }) => `${name} ${type}`}
      isCurrent={({ name }) => name === selected}
    />
  );
}

function missing({ instances, healthy }: ServiceSummary): number {
  return Math.min(instances - healthy, 1);
}

const COLUMNS: readonly Column<ServiceSummary>[] = [
  {
    title: "Name",
    cell: ({ name }) => (
      <a
        class="open"
        href={addressOf(["services"], { ...Object.fromEntries(query.value), service: name })}
      >
        {name}
      </a>
    ),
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
