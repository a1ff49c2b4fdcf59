import type { JSX } from "preact";
import type { Group } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Bones, type Column, List } from "../../components/list.tsx";
import { formatCount } from "../../format.ts";
import { addressOf, query, setQuery } from "../../state/address.ts";

export function GroupsPanel(): JSX.Element {
  const { data, error } = useLive("GET /api/groups", { limit: 100 });
  const name = query.value.get("group");
  const opened = data?.groups.find(({ id }) => id === name);
  return (
    <section class="panel" aria-labelledby="groups">
      <header>
        <h2 id="groups">Groups</h2>
      </header>
      {data === undefined
        ? error === undefined ? <Bones count={3} /> : <p class="body">{error}</p>
        : data.groups.length === 0
        ? <p class="body muted">No service has joined a consumer group.</p>
        : (
          <List
            labelledBy="groups"
            columns={COLUMNS}
            rows={data.groups}
            keyOf={({ id }) => id}
            isCurrent={(group) => group === opened}
          />
        )}
      {opened !== undefined && <Members group={opened} />}
    </section>
  );
}

const COLUMNS: readonly Column<Group>[] = [
  {
    title: "Group",
    cell: ({ id }) => (
      <a
        class="open"
        href={addressOf(["services"], { ...Object.fromEntries(query.value), group: id })}
      >
        {id}
      </a>
    ),
  },
  {
    title: "Members",
    label: "Members",
    isNumber: true,
    cell: ({ members }) => formatCount(members.length),
  },
  {
    title: "Partitions",
    label: "Partitions",
    isNumber: true,
    cell: ({ partition_count: count }) => formatCount(count),
  },
  {
    title: "Generation",
    label: "Generation",
    isNumber: true,
    cell: ({ generation }) => generation,
  },
  {
    title: "Lag in records",
    label: "Lag",
    isNumber: true,
    isNil: ({ lag }) => lag === 0,
    cell: ({ lag }) => lag !== null && formatCount(lag),
  },
];

function Members({ group: { id, members } }: { readonly group: Group }): JSX.Element {
  return (
    <>
      <footer>
        <h3>Members of {id}</h3>
        <button type="button" class="btn push" onClick={() => setQuery({ group: undefined })}>
          Close
        </button>
      </footer>
      <dl class="body pairs">
        {members.length === 0 && <div class="muted">None: its partitions wait for a member.</div>}
        {members.map((member) => (
          <div key={member.service_id}>
            <dt>{member.service_id}</dt>
            <dd>
              {member.partitions.join(", ") || "no partitions"}
              {member.releasing.length > 0 && `; releasing ${member.releasing.join(", ")}`}
              {member.waiting_for.length > 0 && `; waiting for ${member.waiting_for.join(", ")}`}
              {member.is_leaving && "; leaving"}
            </dd>
          </div>
        ))}
      </dl>
    </>
  );
}
