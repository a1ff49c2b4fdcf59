import type { Cancel, Timers } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/mod.ts";
import type { Service } from "../../cluster/state/mod.ts";

const WATCH_AGAIN_MS = 1_000;

const ALL_SERVICES = {
  consistency: "stale",
  filter: { labels: new Map<string, string>(), includeUnhealthy: true },
  startRevision: 0,
  sendBookmarks: false,
} as const;

export type InstanceListener = {
  /** All registered instances follow. */
  readonly onReset: () => void;
  readonly onRegistered: (instance: Service) => void;
  readonly onRemoved: (instance: Service) => void;
};

export function watchInstances(
  plane: Pick<ControlPlane, "watchServices">,
  timers: Timers,
  listener: InstanceListener,
): Cancel {
  let cancel: Cancel;
  const start = (): void => {
    listener.onReset();
    cancel = plane.watchServices(ALL_SERVICES, {
      next: (item) => {
        if (item.type !== "event") return;
        if (item.kind === "removed") listener.onRemoved(item.service);
        if (item.kind === "added" || item.kind === "modified") listener.onRegistered(item.service);
      },
      // A snapshot or a restore ends the watch.
      end: () => {
        cancel = timers.after(WATCH_AGAIN_MS, start);
      },
    });
  };
  start();
  return () => cancel();
}
