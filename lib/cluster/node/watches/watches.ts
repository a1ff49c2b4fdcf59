import type { Cancel } from "../../../base/mod.ts";
import type {
  AssignmentListener,
  ReadOptions,
  SidecarListener,
  WatchListener,
  WatchRequest,
} from "../api.ts";
import type { Applier } from "../consensus/applier.ts";
import type { ReadBarrier } from "../consensus/read_barrier.ts";
import type { AssignmentHub } from "./assignment_hub.ts";
import type { QuorumMonitor } from "./quorum_monitor.ts";
import type { WatchHub } from "./watch_hub.ts";
import type { SidecarHub } from "./sidecar_hub.ts";

export type WatchesOptions = {
  readonly applier: Applier;
  readonly readBarrier: ReadBarrier;
  readonly quorum: QuorumMonitor;
  readonly serviceWatches: WatchHub;
  readonly assignmentWatches: AssignmentHub;
  readonly sidecarWatches: SidecarHub;
};

type End = (error: Error) => void;

/** Gives watches the consistency of reads: unless they are `stale`, they need a majority. */
export class Watches {
  constructor(private readonly options: WatchesOptions) {}

  ofServices(request: WatchRequest, listener: WatchListener): Cancel {
    const { serviceWatches, applier, quorum } = this.options;
    const { startRevision, consistency } = request;
    // A watch may resume from a revision that this node has not applied yet.
    const isAhead = startRevision > applier.index;
    return this.#start({ ...request, isAhead }, listener, (end) => {
      const options = {
        ...request,
        quorum: consistency === "stale" ? undefined : quorum,
        listener: {
          next: listener.next.bind(listener),
          flow: listener.flow,
          end,
        },
      };
      return startRevision === 0
        ? serviceWatches.watchFromState(options)
        : serviceWatches.watchFromRevision(startRevision, options);
    });
  }

  ofAssignments(sidecarId: string, options: ReadOptions, listener: AssignmentListener): Cancel {
    const next = listener.next.bind(listener);
    const open = (end: End) => this.options.assignmentWatches.watch(sidecarId, { next, end });
    return this.#start(options, listener, open);
  }

  ofSidecars(options: ReadOptions, listener: SidecarListener): Cancel {
    const next = listener.next.bind(listener);
    return this.#start(
      options,
      listener,
      (end) => this.options.sidecarWatches.watch({ next, end }),
    );
  }

  /** The returned function cancels the watch, even before it is open. */
  #start(
    { consistency, signal, isAhead }: ReadOptions & { readonly isAhead?: boolean },
    listener: { readonly end: End },
    open: (end: End) => Cancel,
  ): Cancel {
    const { readBarrier, quorum } = this.options;
    const isStale = consistency === "stale";
    const subscriptions: Cancel[] = [];
    let isEnded = false;
    const cancel = () => {
      isEnded = true;
      for (const unsubscribe of subscriptions.splice(0)) unsubscribe();
    };
    const end = (error: Error) => {
      if (isEnded) return;
      cancel();
      listener.end(error);
    };
    const ready = isStale && !isAhead ? Promise.resolve() : readBarrier.wait(signal);
    ready.then(() => {
      if (isEnded) return;
      subscriptions.push(open(end));
      if (!isStale) subscriptions.push(quorum.subscribe(end));
    }).catch(end);
    return cancel;
  }
}
