import { hashToken, type Token } from "../../../base/auth/mod.ts";
import { AUDIT_LIMITS } from "../../../base/mod.ts";
import type { AccessControlDefinition } from "../../../../proto/gen/conveyor_etl/access/AccessControl.ts";
import type { AuditEvent as WireEvent } from "../../../../proto/gen/conveyor_etl/access/AuditEvent.ts";
import type { CreateTokenResponse } from "../../../../proto/gen/conveyor_etl/access/CreateTokenResponse.ts";
import type { ListAuditEventsResponse } from "../../../../proto/gen/conveyor_etl/access/ListAuditEventsResponse.ts";
import type { ListTokensResponse } from "../../../../proto/gen/conveyor_etl/access/ListTokensResponse.ts";
import type { RevokeTokenResponse } from "../../../../proto/gen/conveyor_etl/access/RevokeTokenResponse.ts";
import type { Token as WireToken } from "../../../../proto/gen/conveyor_etl/access/Token.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";
import { checkPageSize, RequestErrors, requireId } from "../rpc/validation.ts";
import type { ClusterAudit, NodeAuditEvent } from "./cluster_audit.ts";
import { parseCreateToken } from "./requests.ts";
import { toWireEnum } from "../rpc/encoding/enum.ts";

/** `createSecret` returns a new token. */
export function addAccessControl(
  methods: MethodRegistrar,
  service: AccessControlDefinition,
  { plane }: HandlerContext,
  createSecret: () => string,
  audit: ClusterAudit,
): void {
  methods.unary(service.CreateToken, async (request, call): Promise<CreateTokenResponse> => {
    const grant = parseCreateToken(request);
    const token = request.certificate ? "" : createSecret();
    const hash = token === "" ? undefined : hashToken(token);
    const { revision } = await plane.propose({ type: "create_token", ...grant, hash }, call);
    return { token, revision };
  });

  methods.unary(service.RevokeToken, async (request, call): Promise<RevokeTokenResponse> => {
    const name = requireId("name", request.name);
    const { revision } = await plane.propose({ type: "revoke_token", name }, call);
    return { revision };
  });

  methods.unary(service.ListTokens, async (_request, call): Promise<ListTokensResponse> => {
    const tokens = await plane.read((state) => state.tokens.toArray(), call.readOptions());
    return { tokens: tokens.map(toWireToken) };
  });

  methods.unary(service.ListAuditEvents, async ({ limit }): Promise<ListAuditEventsResponse> => {
    const errors = new RequestErrors();
    checkPageSize(errors, limit, AUDIT_LIMITS.listed);
    errors.throwIfAny();
    const { events, unreachable } = await audit.latest(limit || AUDIT_LIMITS.listedDefault);
    return { events: events.map(toWireEvent), unreachable_nodes: [...unreachable] };
  });
}

function toWireToken({ name, role, only, hash, createdAt, expiresAt }: Token): WireToken {
  return {
    name,
    role: toWireEnum("ROLE", role),
    only: [...only],
    certificate: hash === undefined,
    created_at: toTimestamp(createdAt),
    expires_at: expiresAt === undefined ? null : toTimestamp(expiresAt),
  };
}

function toWireEvent({ time, nodeId, names, ...event }: NodeAuditEvent): WireEvent {
  return { ...event, time: toTimestamp(time), node_id: nodeId, names: [...names] };
}
