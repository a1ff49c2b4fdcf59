import type { Revision } from "../../../base/mod.ts";
import type { PushRouter } from "../../../engine/mod.ts";
import {
  type EndpointSearch,
  hashAddress,
  matchesFilter,
  searchEndpoints,
  type Service,
} from "../../../cluster/state/mod.ts";
import type { ServiceRegistryDefinition } from "../../../../proto/gen/conveyor_etl/registry/ServiceRegistry.ts";
import type { DeregisterResponse } from "../../../../proto/gen/conveyor_etl/registry/DeregisterResponse.ts";
import type { JoinGroupResponse } from "../../../../proto/gen/conveyor_etl/registry/JoinGroupResponse.ts";
import type { LeaveGroupResponse } from "../../../../proto/gen/conveyor_etl/registry/LeaveGroupResponse.ts";
import type { ListServiceNamesResponse } from "../../../../proto/gen/conveyor_etl/registry/ListServiceNamesResponse.ts";
import type { RegisterResponse } from "../../../../proto/gen/conveyor_etl/registry/RegisterResponse.ts";
import { addGroupList } from "../groups/group_list.ts";
import { parseJoinGroup, parseLeaveGroup } from "../groups/requests.ts";
import { encodeChunked } from "../rpc/chunked_response.ts";
import { encodeResponse } from "../rpc/encoding/codec.ts";
import { filterInSlices } from "../rpc/filter_in_slices.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { toDuration } from "../rpc/encoding/time.ts";
import { heartbeatHandler } from "./heartbeat.ts";
import { askLeader, lastHeartbeats } from "./last_heartbeats.ts";
import { parseServiceSpec } from "./registration.ts";
import {
  parseDeregister,
  parseEndpointQuery,
  parseServiceFilter,
  parseServiceNamesQuery,
  parseServicePage,
} from "./requests.ts";
import { readServiceNames } from "./service_names.ts";
import { encodeEndpoints, encodeServices } from "./service_writer.ts";
import { Siblings } from "./siblings.ts";
import { watchHandler } from "./watch.ts";

export function addServiceRegistry(
  methods: MethodRegistrar,
  definition: ServiceRegistryDefinition,
  context: HandlerContext,
  intake: PushRouter,
): void {
  const siblings = new Siblings();
  addRegistration(methods, definition, context, intake, siblings);
  addQueries(methods, definition, context);
  addGroupMembership(methods, definition, context);
  addGroupList(methods, definition, context);
  methods.bidi(definition.Heartbeat, heartbeatHandler(definition.Heartbeat, context, siblings));
  methods.serverStream(definition.WatchServices, watchHandler(context));
}

function addRegistration(
  methods: MethodRegistrar,
  { Register, Deregister }: ServiceRegistryDefinition,
  { plane, progress }: HandlerContext,
  intake: PushRouter,
  siblings: Siblings,
): void {
  methods.unary(Register, async (request, call, requestBytes): Promise<RegisterResponse> => {
    const service = parseServiceSpec(request, requestBytes);
    const { connection } = call;
    const addressHash = hashAddress(service);
    const siblingIds = siblings.find(connection, service.serviceId, addressHash);
    // Before the proposal, since the connection's next registration need not wait for it.
    siblings.add(connection, service.serviceId, addressHash);
    const { result, revision } = await plane.propose({ type: "register", service }, {
      signal: call.signal,
      span: call.span,
      onCommitted: (revision) => call.onCommitted(revision),
      siblingIds,
    });
    const isSource = service.serviceType === "source";
    return {
      success: true,
      registration_id: result.registrationId,
      lease_id: result.leaseId,
      lease_ttl: toDuration(result.leaseTtl),
      initial_credits: isSource ? await intake.initialCredits(service.serviceId, revision) : 0,
      revision,
    };
  });

  methods.unary(Deregister, async (request, call): Promise<DeregisterResponse> => {
    const command = parseDeregister(request);
    await plane.propose(command, call);
    // Without a drain, the service's records go to other instances at once.
    const isDraining = command.type === "drain_service";
    return {
      success: true,
      pending_records: isDraining ? await progress.recordsInFlight(command.serviceId) : 0,
    };
  });
}

function addQueries(
  methods: MethodRegistrar,
  { ListServices, ListServiceNames, GetServiceEndpoints }: ServiceRegistryDefinition,
  { plane, timers }: HandlerContext,
): void {
  methods.unaryChunked(ListServices, async (request, call) => {
    const filter = parseServiceFilter(request, request.include_unhealthy);
    const { name, limit, after } = parseServicePage(request);
    const [all, revision] = await plane.read(
      ({ services }, revision): [Service[], Revision] => [
        name === "" ? services.toArray() : services.findByName(name),
        revision,
      ],
      call.readOptions(),
    );
    const found = await filterInSlices(
      all,
      (service) => service.serviceId > after && matchesFilter(filter, service),
      timers,
      call,
    );
    const services = limit === 0 ? found : found.slice(0, limit);
    const next = services.length < found.length ? services.at(-1)?.serviceId ?? "" : "";
    const heartbeatTimes = request.with_heartbeats
      ? await askLeader(plane, services, timers, call)
      : await lastHeartbeats(plane, services, timers, call);
    const { groups } = plane.localState;
    return await encodeChunked(
      timers,
      call,
      encodeResponse(ListServices, { revision, next }),
      services,
      (slice, from) =>
        encodeServices(
          slice.map((service, i) => ({
            service,
            lastHeartbeat: heartbeatTimes[from + i],
            groupIds: groups.groupIdsOf(service.serviceId),
          })),
        ),
    );
  });

  methods.unary(ListServiceNames, async (request, call): Promise<ListServiceNamesResponse> => {
    const query = parseServiceNamesQuery(request);
    return await plane.read(
      (state) => readServiceNames(state, query, request.only_unhealthy),
      call.readOptions(),
    );
  });

  methods.unaryChunked(GetServiceEndpoints, async (request, call) => {
    const query = parseEndpointQuery(request);
    const [{ candidates, matches }, revision] = await plane.read(
      (state, revision): [EndpointSearch, Revision] => [searchEndpoints(state, query), revision],
      call.readOptions(),
    );
    const services = await filterInSlices(candidates, matches, timers, call);
    return await encodeChunked(
      timers,
      call,
      encodeResponse(GetServiceEndpoints, { revision }),
      services,
      (slice) => encodeEndpoints(slice, query.groupId),
    );
  });
}

function addGroupMembership(
  methods: MethodRegistrar,
  { JoinGroup, LeaveGroup }: ServiceRegistryDefinition,
  { plane }: HandlerContext,
): void {
  methods.unary(JoinGroup, async (request, call): Promise<JoinGroupResponse> => {
    const { result } = await plane.propose(parseJoinGroup(request), call);
    const { generation, partitions } = result;
    return { success: true, generation, assigned_partitions: [...partitions] };
  });

  methods.unary(LeaveGroup, async (request, call): Promise<LeaveGroupResponse> => {
    await plane.propose(parseLeaveGroup(request), call);
    return { success: true };
  });
}
