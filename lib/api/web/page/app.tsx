import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Cluster } from "../../http/api/contract.ts";
import { interruption, useLive } from "./api/live.ts";
import { Badge, Notice } from "./components/basics.tsx";
import { ActionDialog } from "./components/dialog.tsx";
import { KeyboardHelp } from "./components/help.tsx";
import { PermissionNotice, SignedIn } from "./components/identity.tsx";
import { InterruptionNotice } from "./components/interruption.tsx";
import { Toasts } from "./components/toast.tsx";
import { formatCount } from "./format.ts";
import { ApplyPage } from "./pages/apply/page.tsx";
import { ClusterPage } from "./pages/cluster/page.tsx";
import { DeadLettersPage } from "./pages/dead_letters/page.tsx";
import { JobPage } from "./pages/job/page.tsx";
import { JobsPage } from "./pages/jobs/page.tsx";
import { PipelinePage } from "./pages/pipeline/page.tsx";
import { PipelinesPage } from "./pages/pipelines/page.tsx";
import { ServicesPage } from "./pages/services/page.tsx";
import { SignInPage } from "./pages/sign_in.tsx";
import { addressOf, path } from "./state/address.ts";
import { useDeadLetterCount } from "./state/dead_letter_count.ts";
import { isSignedOut } from "./state/session.ts";

type View = {
  readonly title: string;
  readonly page: () => JSX.Element;
  /** Shows the object that the rest of the path names. */
  readonly objectPage?: () => JSX.Element;
};

const VIEWS: Readonly<Record<string, View>> = {
  pipelines: { title: "Pipelines", page: PipelinesPage, objectPage: PipelinePage },
  jobs: { title: "Jobs", page: JobsPage, objectPage: JobPage },
  "dead-letters": { title: "Dead letters", page: DeadLettersPage },
  services: { title: "Services", page: ServicesPage },
  cluster: { title: "Cluster", page: ClusterPage },
  apply: { title: "Apply", page: ApplyPage },
};

export function App(): JSX.Element {
  if (isSignedOut.value) {
    return (
      <>
        <main>
          <SignInPage />
        </main>
        <Toasts />
      </>
    );
  }
  return <Frame />;
}

function Frame(): JSX.Element {
  const [name = "pipelines"] = path.value;
  const view = VIEWS[name];
  const object = path.value[1];
  const Page = (object === undefined ? view?.page : view?.objectPage) ?? NotFound;
  const title = [object, view?.title, "Conveyor"].filter(Boolean).join(" · ");
  const isOpened = useRef(false);
  // Before the page can be used: a later change of the focus would disturb.
  useLayoutEffect(() => {
    document.title = title;
    // As after a page load, so that screen readers announce the new page.
    if (isOpened.current) document.getElementById("main")?.focus({ preventScroll: true });
    isOpened.current = true;
  }, [title]);
  return (
    <>
      <a class="skip btn" href="#main">Skip to content</a>
      <header class="top">
        <a class="brand" href={addressOf([])}>Conveyor</a>
        <nav aria-label="Main">
          {Object.entries(VIEWS).map(([id, { title }]) => (
            <a key={id} href={addressOf([id])} aria-current={id === name ? "page" : undefined}>
              {title}
              {id === "dead-letters" && <DeadLetterCount />}
            </a>
          ))}
          {/* A new tab, since another document in this one would discard the drafts. */}
          <a href={addressOf(["manual"])} target="_blank">Manual</a>
        </nav>
        <ClusterBadge />
        <SignedIn />
      </header>
      <main id="main" tabIndex={-1}>
        <InterruptionNotice />
        <OpenAccessNotice />
        <PermissionNotice />
        <Page />
      </main>
      <ActionDialog />
      <KeyboardHelp />
      <Toasts />
    </>
  );
}

function OpenAccessNotice(): JSX.Element | null {
  const { data } = useLive("GET /api/cluster", {});
  if (!data?.is_insecure) return null;
  return (
    <Notice state="paused" title="This node runs with --insecure">
      Everyone who can reach it has full access.
    </Notice>
  );
}

function DeadLetterCount(): JSX.Element | null {
  const count = useDeadLetterCount();
  const { nodes = [] } = useLive("GET /api/cluster", {}).data ?? {};
  const isPartial = nodes.some(({ role, dead_letters }) =>
    dead_letters === null && role !== "awaited"
  );
  return count === 0 ? null : <Badge state="dead">{formatCount(count)}{isPartial && "+"}</Badge>;
}

function ClusterBadge(): JSX.Element {
  const { data } = useLive("GET /api/cluster", {});
  return (
    <span role="status" class="push">
      {interruption.value?.type === "lost"
        ? <Badge state="held">Reconnecting</Badge>
        : data !== undefined && <Badge {...clusterState(data)} href={addressOf(["cluster"])} />}
    </span>
  );
}

function clusterState({ nodes, leader_id: leader, node_id: id }: Cluster) {
  const absent = nodes.filter((node) => !node.is_healthy && node.role !== "awaited").map((node) =>
    node.id
  );
  if (leader === null) return { state: "blocked", children: "No leader" } as const;
  if (absent.length === 0) return { state: "flowing", children: `Node ${id}` } as const;
  const names = `Node${absent.length === 1 ? "" : "s"} ${absent.join(", ")}`;
  return { state: "held", children: `${names} absent` } as const;
}

function NotFound(): JSX.Element {
  return (
    <>
      <h1>There is no such page</h1>
      <p>
        <a href={addressOf(["pipelines"])}>Pipelines</a>
      </p>
    </>
  );
}
