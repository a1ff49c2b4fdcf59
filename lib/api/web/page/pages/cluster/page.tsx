import type { JSX } from "preact";
import type { Cluster } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Command, Notice, Stat, Time } from "../../components/basics.tsx";
import { Bones, List } from "../../components/list.tsx";
import { ClusterProblems } from "../../components/problems.tsx";
import { formatCount, plural } from "../../format.ts";
import { HeldPanel } from "./held.tsx";
import { NODE_COLUMNS } from "./nodes.tsx";

const PROGRAM = "conveyor-etl-router";

export function ClusterPage(): JSX.Element {
  const { data: cluster, error } = useLive("GET /api/cluster", {});
  return (
    <>
      <h1>Cluster</h1>
      {cluster !== undefined
        ? <Panels cluster={cluster} />
        : error !== undefined
        ? <Notice state="blocked" title="The cluster can't be shown">{error}</Notice>
        : (
          <section class="panel">
            <Bones count={4} />
          </section>
        )}
    </>
  );
}

type Props = { readonly cluster: Cluster };

function isVoter({ role }: Cluster["nodes"][number]): boolean {
  return role !== "learner" && role !== "worker" && role !== "awaited";
}

/** An absent worker needs no operator, and a node that has not started has a notice of its own. */
function isMissed({ role, is_healthy }: Cluster["nodes"][number]): boolean {
  return !is_healthy && role !== "worker" && role !== "awaited";
}

function Panels({ cluster }: Props): JSX.Element {
  const { nodes, leader_id: leader, term, revision, version, held } = cluster;
  const voters = nodes.filter(isVoter);
  const absent = nodes.filter(isMissed);
  const [first] = absent;
  return (
    <>
      {leader !== null && <AbsenceNotice cluster={cluster} />}
      {nodes.filter(({ role }) => role === "awaited").map(({ id, address }) => (
        <Notice key={id} state="paused" title={`Node ${id} has not started yet`}>
          It was added at {address}. It votes once it has started and caught up.
        </Notice>
      ))}
      <section class="panel" aria-labelledby="nodes">
        <header>
          <h2 id="nodes" class="hidden">Nodes</h2>
          <dl class="stats">
            <Stat name="Voters" unit={` of ${voters.length}`}>
              {voters.filter((node) => node.is_healthy).length}
            </Stat>
            <Stat name="Leader">{leader === null ? "None" : `Node ${leader}`}</Stat>
            <Stat name="Term">{formatCount(term)}</Stat>
            <Stat name="Revision" class="desk">{formatCount(revision)}</Stat>
            <Stat name="Version">{version}</Stat>
          </dl>
        </header>
        <List
          labelledBy="nodes"
          columns={NODE_COLUMNS}
          rows={nodes}
          keyOf={({ id }) => String(id)}
        />
      </section>
      <ClusterProblems />
      <div class="split">
        {held.length > 0 && <HeldPanel />}
        {first !== undefined && leader !== null && <RemovePanel id={first.id} />}
      </div>
      {leader !== null && <CommandsPanel cluster={cluster} />}
    </>
  );
}

function AbsenceNotice({ cluster: { nodes } }: Props): JSX.Element | null {
  const absent = nodes.filter(isMissed);
  const voters = nodes.filter(isVoter).length;
  const spare = Math.ceil(voters / 2) - 1 - absent.filter(isVoter).length;
  const [first] = absent;
  if (first === undefined) return null;
  const names = absent.map(({ id }) => id).join(", ");
  const since = absent.length === 1 && first.last_contact !== null && (
    <>
      {" "}since <Time at={first.last_contact} />
    </>
  );
  const title = absent.length === 1 ? `Node ${names} is absent` : `Nodes ${names} are absent`;
  return (
    <Notice state="held" title={<>{title}{since}</>}>
      The others accept writes. {spare > 0
        ? `The cluster survives the loss of ${plural(spare, "more node", "more nodes")}.`
        : "If one more node fails, writes stop."}
    </Notice>
  );
}

function RemovePanel({ id }: { readonly id: number }): JSX.Element {
  return (
    <section class="panel" aria-labelledby="remove">
      <header>
        <h2 id="remove">If node {id} doesn't come back</h2>
      </header>
      <div class="body">
        <p>
          Remove it. Its records and dead letters continue from their copies. If some have none, the
          command refuses; with --force they are listed as lost. The id can't be reused.
        </p>
        <Command command={`${PROGRAM} cluster remove ${id}`} />
      </div>
    </section>
  );
}

function CommandsPanel({ cluster }: Props): JSX.Element {
  return (
    <section class="panel" aria-labelledby="members">
      <header>
        <h2 id="members">Change the members</h2>
      </header>
      <dl class="body fields">
        <div class="field">
          <dt>Add a node that was started with an empty data directory</dt>
          <dd>
            <Command command={`${PROGRAM} cluster add ${cluster.next_node_id} HOST:50052`} />
          </dd>
        </div>
        <div class="field">
          <dt>Let another node lead, for example before this one is stopped</dt>
          <dd>
            <Command command={`${PROGRAM} cluster transfer`} />
          </dd>
        </div>
      </dl>
    </section>
  );
}
