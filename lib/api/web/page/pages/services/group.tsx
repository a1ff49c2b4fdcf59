import type { JSX } from "preact";
import type { Group, Output } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { type Column, List } from "../../components/list.tsx";
import { formatCount } from "../../format.ts";
import { canChange } from "../../state/session.ts";
import { Opened } from "./opened.tsx";
import { RESET } from "./reset.tsx";

type GroupOffset = Output<"GET /api/group-offsets">["group_offsets"][number];

export function GroupPanel({ id }: { readonly id: string }): JSX.Element {
  const { data, error } = useLive("GET /api/groups", { id });
  const committed = useLive("GET /api/group-offsets", { name: id, limit: 1 });
  const offsets = committed.data?.group_offsets.filter(({ group_id }) => group_id === id);
  const members = data && (data.groups[0]?.members ?? []);
  return (
    <Opened id="group" title={`Group ${id}`}>
      <div class="body">
        {error ?? committed.error}
        {members?.length === 0 ? <p class="muted">It has no members.</p> : (
          <dl class="pairs">
            {members?.map((member) => <Member key={member.service_id} member={member} />)}
          </dl>
        )}
        {offsets?.length === 0 && <p class="muted">It has committed no offset.</p>}
      </div>
      {offsets !== undefined && offsets.length > 0 && (
        <List
          labelledBy="group"
          columns={canChange.value ? [...COLUMNS, RESET] : COLUMNS}
          rows={offsets}
          keyOf={({ source_id, partition }) => `${source_id}/${partition}`}
        />
      )}
    </Opened>
  );
}

function Member({ member }: { readonly member: Group["members"][number] }): JSX.Element {
  return (
    <div>
      <dt>{member.service_id}</dt>
      <dd>
        {member.partitions.join(", ") || "no partitions"}
        {member.releasing.length > 0 && `; releasing ${member.releasing.join(", ")}`}
        {member.waiting_for.length > 0 && `; waiting for ${member.waiting_for.join(", ")}`}
        {member.is_leaving && "; leaving"}
      </dd>
    </div>
  );
}

const COLUMNS: readonly Column<GroupOffset>[] = [
  { title: "Partition", cell: ({ source_id, partition }) => <b>{source_id}/{partition}</b> },
  { title: "Offset", label: "Offset", isNumber: true, cell: ({ offset }) => offset },
  {
    title: "Lag in records",
    label: "Lag",
    isNumber: true,
    cell: ({ lag }) => lag !== null && formatCount(lag),
  },
];
