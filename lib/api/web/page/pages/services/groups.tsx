import type { JSX } from "preact";
import type { Group } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Badge } from "../../components/basics.tsx";
import { type Column, List } from "../../components/list.tsx";
import { formatCount } from "../../format.ts";
import { query } from "../../state/address.ts";
import { addressOfOpened } from "./opened.tsx";
import { Paged, pageOf } from "./paged.tsx";

export function GroupsPanel(): JSX.Element {
  const live = useLive("GET /api/groups", pageOf("groups"));
  return (
    <section class="panel" aria-labelledby="groups">
      <header>
        <h2 id="groups">Groups</h2>
      </header>
      <Paged
        list="groups"
        live={live}
        empty={live.data?.groups.length === 0 && "No service has joined a consumer group."}
      >
        {({ groups }) => (
          <List
            labelledBy="groups"
            columns={COLUMNS}
            rows={groups}
            keyOf={({ id }) => id}
            isCurrent={({ id }) => id === query.value.get("group")}
          />
        )}
      </Paged>
    </section>
  );
}

const COLUMNS: readonly Column<Group>[] = [
  {
    title: "Group",
    cell: ({ id }) => <a class="open" href={addressOfOpened("group", id)}>{id}</a>,
  },
  {
    title: "Members",
    label: "Members",
    isNumber: true,
    cell: ({ members }) =>
      members.length === 0 ? <Badge state="held">None</Badge> : formatCount(members.length),
  },
  {
    title: "Partitions",
    label: "Partitions",
    isNumber: true,
    cell: ({ partition_count: count }) => count > 0 && formatCount(count),
  },
  {
    title: "Generation",
    label: "Generation",
    isNumber: true,
    cell: ({ generation }) => generation > 0 && generation,
  },
  {
    title: "Lag in records",
    label: "Lag",
    isNumber: true,
    isNil: ({ lag }) => lag === 0,
    cell: ({ lag }) => lag !== null && formatCount(lag),
  },
];
