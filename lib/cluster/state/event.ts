import type { Revision } from "../../base/mod.ts";
import type { Command, Outcome } from "./command.ts";
import { matchesTypeAndLabels, type ServiceFilter } from "./services/filter.ts";
import type { Service } from "./services/service.ts";

export type ServiceEventKind =
  | "added"
  | "modified"
  | "removed"
  | "health_changed"
  | "partitions_assigned"
  | "partitions_revoked";

/** A change of one service. A command causes at most one, so a revision has at most one event. */
export type ServiceEvent = {
  readonly kind: ServiceEventKind;
  /** The service after the change; for `removed`, before it. */
  readonly service: Service;
  /** The service before the change; undefined for `added`. */
  readonly previous: Service | undefined;
  readonly revision: Revision;
};

/** The outcome of a command that may change a service, and the event if it did. */
export type ServiceEffect<C extends Command> = {
  readonly outcome: Outcome<C>;
  readonly event: ServiceEvent | undefined;
};

/** An event as a watcher with a filter sees it. */
export type WatchedEvent = {
  readonly kind: ServiceEventKind;
  readonly service: Service;
  readonly revision: Revision;
};

/**
 * A service that starts to match the filter appears as `added`; one that no longer matches appears
 * as `removed`, in its last matching state. Returns undefined if neither state matches. Unhealthy
 * services are never hidden from watchers.
 */
export function filterEvent(filter: ServiceFilter, event: ServiceEvent): WatchedEvent | undefined {
  const { kind, service, previous, revision } = event;
  const matchedBefore = previous !== undefined && matchesTypeAndLabels(filter, previous);
  const matchesNow = matchesTypeAndLabels(filter, service);
  if (matchedBefore && matchesNow) return { kind, service, revision };
  if (matchesNow) return { kind: "added", service, revision };
  if (matchedBefore) return { kind: "removed", service: previous, revision };
  return undefined;
}
