import { PROTOS } from "../../../tests/support/nodes.ts";
import { startNodes } from "../support/clusters.ts";
import { readMessages, readNumber, readString } from "./fields.ts";
import { type Protocol, toRegistration, toServiceId, type WatchEvent } from "./protocol.ts";

const { Register, Heartbeat, WatchServices, GetServiceEndpoints } = PROTOS.registry;

/** By `EventType`. In these benchmarks, only an expired lease causes any other event. */
const EVENT_TYPES: Readonly<Record<number, WatchEvent["type"]>> = {
  1: "written",
  2: "written",
  50: "ready",
};

/** Field numbers are those of proto/registry.proto. */
export const CONVEYOR: Protocol = {
  paths: {
    write: Register.path,
    heartbeat: Heartbeat.path,
    watch: WatchServices.path,
    discover: GetServiceEndpoints.path,
  },
  isWatchServerStream: true,
  start: startNodes,
  async register({ client }, instance) {
    const { registration_id } = await client.call(Register, toRegistration(instance));
    return Heartbeat.requestSerialize({ service_id: toServiceId(instance), registration_id });
  },
  encodeWrite: (instance) => Register.requestSerialize(toRegistration(instance)),
  async prepareWatch({ client }, name) {
    const { revision } = await client.call(GetServiceEndpoints, { service_name: name });
    return WatchServices.requestSerialize({
      label_selector: { app: name },
      start_revision: revision,
      bookmarks: true,
    });
  },
  encodeDiscover: (name) => GetServiceEndpoints.requestSerialize({ service_name: name }),
  isWritten: (response) => readNumber(response, 1) === 1,
  isRenewed: (response) => readNumber(response, 1) === 1,
  decodeEvents: (response) => [{
    type: EVENT_TYPES[readNumber(response, 1)] ?? "expired",
    serviceId: readString(response, [2, 1, 1]),
  }],
  countEndpoints: (response) => readMessages(response, 1).length,
};
