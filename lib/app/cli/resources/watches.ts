/** `get services --watch` and `get sidecars --watch`. */
import { isDeepStrictEqual } from "node:util";
import type { RegisteredService__Output } from "../../../../proto/gen/conveyor_etl/registry/RegisteredService.ts";
import type { SidecarInfo__Output } from "../../../../proto/gen/conveyor_etl/sidecar/SidecarInfo.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import type { ClusterClient } from "../client.ts";
import type { Invocation } from "../command.ts";
import { toPlainData } from "../output/format.ts";
import type { Io } from "../io.ts";
import { printItem } from "../output/output.ts";
import { GrowingTable } from "../output/table.ts";
import { follow } from "./follow.ts";
import { isSelected } from "./resource.ts";
import { SERVICE_COLUMNS, serviceRow } from "./services.ts";
import { SIDECAR_COLUMNS, sidecarRow } from "./sidecars.ts";
import { type Change, WatchedItems } from "./watched_items.ts";

export function watchServices(
  client: ClusterClient,
  names: readonly string[],
  invocation: Invocation,
  io: Io,
): Promise<never> {
  // A heartbeat is no change.
  const items = new WatchedItems<RegisteredService__Output>((a, b) =>
    isDeepStrictEqual({ ...a, last_heartbeat: null }, { ...b, last_heartbeat: null })
  );
  const print = changePrinter("service", SERVICE_COLUMNS, serviceRow, invocation, io);
  let lastRevision = "0";
  return follow(client, {
    method: loadProtos().registry.WatchServices,
    start: (canResume) => {
      if (!canResume || items.isListing) items.startList();
      return { bookmarks: true, start_revision: items.isListing ? "0" : lastRevision };
    },
    onMessage: ({ event_type, service, revision }) => {
      lastRevision = revision;
      if (!service?.identity) return print(items.endList(), revision);
      const { service_id: id, name } = service.identity;
      const isShown = event_type !== "EVENT_TYPE_REMOVED" && isSelected(names, id, name);
      const changes = items.set(id, isShown ? service : undefined);
      if (!items.isListing) print(changes, revision);
    },
  }, io);
}

export function watchSidecars(
  client: ClusterClient,
  names: readonly string[],
  invocation: Invocation,
  io: Io,
): Promise<never> {
  const items = new WatchedItems<SidecarInfo__Output>(isDeepStrictEqual);
  const print = changePrinter("sidecar", SIDECAR_COLUMNS, sidecarRow, invocation, io);
  return follow(client, {
    method: loadProtos().sidecars.WatchSidecars,
    start: () => {
      items.startList();
      return {};
    },
    onMessage: ({ sidecar, removed_id, revision }) => {
      const id = sidecar?.sidecar_id ?? removed_id;
      if (id === "") return print(items.endList(), revision);
      const changes = isSelected(names, id) ? items.set(id, sidecar ?? undefined) : [];
      if (!items.isListing) print(changes, revision);
    },
  }, io);
}

function changePrinter<Item>(
  field: string,
  head: readonly string[],
  toRow: (item: Item) => readonly string[],
  invocation: Invocation,
  io: Io,
): (changes: readonly Change<Item>[], revision: string) => void {
  if (invocation.output !== "table") {
    return (changes, revision) => {
      for (const { event, item } of changes) {
        printItem(io, invocation, { event, revision, [field]: toPlainData(item) }, () => "");
      }
    };
  }
  const table = new GrowingTable(["EVENT".padEnd("modified".length), ...head]);
  let isFirst = true;
  return (changes) => {
    if (changes.length > 0) {
      io.out(table.format(changes.map(({ event, item }) => [event, ...toRow(item)])));
    } else if (isFirst) io.err(`no ${field}s; waiting for changes\n`);
    isFirst = false;
  };
}
