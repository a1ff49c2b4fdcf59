/** etcd as a registry: one key and one lease per instance. Comments name the fields of its messages. */
import { Buffer } from "node:buffer";
import { ProtobufWriter } from "../../../lib/base/protobuf/mod.ts";
import type { NodeClient } from "../../../tests/support/node_client.ts";
import { until } from "../../../tests/support/until.ts";
import { startEtcd } from "../support/clusters.ts";
import { ETCD_PUT, etcdPut } from "../support/requests.ts";
import { CONVEYOR } from "./conveyor.ts";
import { readMessages, readNumber, readString } from "./fields.ts";
import { type Protocol, toServiceId, type WatchEvent } from "./protocol.ts";

const LEASE_GRANT = { ...ETCD_PUT, path: "/etcdserverpb.Lease/LeaseGrant" };

/** Discovery returns no labels, so a range must not have to return them either. */
const ENDPOINT = Buffer.from("10.0.3.17:8080");

let lastLeaseId = 0;

export const ETCD: Protocol = {
  paths: {
    write: ETCD_PUT.path,
    heartbeat: "/etcdserverpb.Lease/LeaseKeepAlive",
    watch: "/etcdserverpb.Watch/Watch",
    discover: "/etcdserverpb.KV/Range",
  },
  isWatchServerStream: false,
  start: startEtcd,
  async register({ client }, instance) {
    const leaseId = await grantLease(client, instance.ttlSeconds);
    // lease = 3
    const put = [etcdPut(toServiceId(instance), ENDPOINT), encodeNumber(3, leaseId)];
    await client.call(ETCD_PUT, Buffer.concat(put));
    // ID = 1
    return encodeNumber(1, leaseId);
  },
  encodeWrite: (instance) => etcdPut(toServiceId(instance), CONVEYOR.encodeWrite(instance)),
  // create_request = 1
  prepareWatch: (_member, name) =>
    Promise.resolve(encode((writer) => writer.message(1, () => writePrefix(writer, name)))),
  // A range is linearizable by default.
  encodeDiscover: (name) => encode((writer) => writePrefix(writer, name)),
  // header = 1
  isWritten: (response) => readMessages(response, 1).length === 1,
  // TTL = 3
  isRenewed: (response) => readNumber(response, 3) > 0,
  decodeEvents(response) {
    // created = 3, events = 11
    if (readNumber(response, 3) === 1) return [{ type: "ready", serviceId: "" }];
    return readMessages(response, 11).map(decodeEvent);
  },
  // kvs = 2
  countEndpoints: (response) => readMessages(response, 2).length,
};

/** A grant without an answer may have been applied, so each attempt has a new id. */
function grantLease(client: NodeClient, ttlSeconds: number): Promise<number> {
  return until("etcd grants a lease", async () => {
    const leaseId = ++lastLeaseId;
    // TTL = 1, ID = 2
    const grant = [encodeNumber(1, ttlSeconds), encodeNumber(2, leaseId)];
    const answer = await client.tryCall(LEASE_GRANT, Buffer.concat(grant));
    return answer.type === "done" ? leaseId : undefined;
  });
}

/** type = 1 (0 is a put), kv = 2 with key = 1 */
function decodeEvent(event: Uint8Array): WatchEvent {
  const type = readNumber(event, 1) === 0 ? "written" : "expired";
  return { type, serviceId: readString(event, [2, 1]) };
}

/** key = 1, range_end = 2; the character after "-" is ".". */
function writePrefix(writer: ProtobufWriter, name: string): void {
  writer.string(1, `${name}-`);
  writer.string(2, `${name}.`);
}

function encodeNumber(field: number, value: number): Uint8Array {
  return encode((writer) => writer.number(field, value));
}

function encode(write: (writer: ProtobufWriter) => void): Uint8Array {
  const writer = new ProtobufWriter();
  write(writer);
  return writer.finish();
}
