import { status as Code } from "@grpc/grpc-js";
import {
  ANONYMOUS,
  type ChangedObject,
  type Identity,
  isForOwner,
  isOtherUser,
  matchesNames,
  mayCall,
  maySeeRecords,
  mayUseInstance,
  requireOwner,
} from "../../../base/auth/mod.ts";
import { ConveyorError, GRPC_LIMITS, type Revision } from "../../../base/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import type { RawCall } from "./raw_call.ts";
import { describe } from "./call_guard.ts";
import type { HandlerContext } from "./handler_context.ts";
import { codeName } from "./status.ts";
import { type MethodPermission, permissionOf } from "../../table/mod.ts";
import { findSharedSource, isBuiltInObject, mayBeBuiltInSource } from "./built_in_objects.ts";
import { usesNodeRights } from "../../../engine/catalog/mod.ts";

/** What the client of one call may do, and what the audit log records of the call. */
export class CallAccess {
  readonly #permission: MethodPermission;
  #identity: Identity = ANONYMOUS;
  #names: readonly string[] = [];
  #isAudited = false;
  /** The service id of the request, if only the name that it is made from allows it. */
  #instanceId: string | undefined;
  /** Revision of the last change that the call has made. */
  revision: Revision = 0;

  /** `method`: `package.Service/Method` */
  constructor(
    private readonly context: HandlerContext,
    private readonly method: string,
    private readonly raw: RawCall,
  ) {
    this.#permission = permissionOf(method);
  }

  get identity(): Identity {
    return this.#identity;
  }

  /** Whether responses may have payloads, and errors that can quote them. */
  get seesRecords(): boolean {
    return maySeeRecords(this.#identity);
  }

  /**
   * Identifies the client. Returns a promise only if it has to wait. Throws ConveyorError
   * `unauthenticated` or `permission_denied`.
   */
  admit(): Promise<void> | undefined {
    const identity = this.context.guard.identify(this.raw, this.#permission);
    if (identity instanceof Promise) return identity.then((known) => this.#checkRole(known));
    this.#checkRole(identity);
    return undefined;
  }

  #checkRole(identity: Identity): void {
    this.#identity = identity;
    if (isForOwner(this.#permission)) requireOwner(identity, `call ${this.method}`);
    if (mayCall(identity, this.#permission)) return;
    const admin = identity.role === "admin" ? "an admin that is not limited to names" : "admin";
    const roles = [admin, ...this.#permission.roles ?? []].join(" or ");
    const message = `${describe(identity)} has the role ${identity.role}; ` +
      `${this.method} requires ${roles}`;
    throw new ConveyorError("permission_denied", message);
  }

  /** Throws ConveyorError `permission_denied` if the request names what the client may not use. */
  checkRequest(request: unknown): void {
    const { names, isAudited, startsWithServiceId } = this.#permission;
    this.#isAudited ||= isAudited?.(request, this.#identity) ?? false;
    if (names === undefined || !(this.#isAudited || this.#identity.only.length > 0)) return;
    const all = names(request);
    this.#names = [...new Set(all)];
    const [id = "", ...others] = all;
    const isInstance = startsWithServiceId && !this.mayUse(id) && this.#mayUseInstance(id);
    this.#instanceId = isInstance ? id : undefined;
    this.checkNames(isInstance ? others : this.#names);
  }

  /**
   * Call after `checkRequest`, which misses a new registration of the id on a follower that lags. Returns a promise
   * only if it has to wait.
   */
  confirmInstance(): Promise<void> | undefined {
    const id = this.#instanceId;
    if (id === undefined) return undefined;
    return this.context.plane.read(() => {
      if (!this.#mayUseInstance(id)) this.checkNames([id]);
    }, { consistency: "linearizable" });
  }

  /**
   * Fails with ConveyorError `permission_denied` if another user would change built-in steps. Returns a
   * promise only if it has to wait.
   */
  confirmChange(request: unknown): Promise<void> | undefined {
    if (this.#identity.isOwner === undefined) return undefined;
    const changed: ChangedObject = this.#permission.changes?.(request) ?? {};
    const { pipelineId, sourceId = "" } = changed;
    if (pipelineId === undefined && !mayBeBuiltInSource(sourceId)) return undefined;
    if (!isOtherUser(this.#identity)) return undefined;
    const action = pipelineId === undefined
      ? `change the offsets of the built-in source ${JSON.stringify(sourceId)}`
      : `change pipeline ${JSON.stringify(pipelineId)}, which has built-in steps or references`;
    return this.context.plane.read((state) => {
      if (isBuiltInObject(state, changed)) requireOwner(this.#identity, action);
    }, { consistency: "linearizable" });
  }

  /** Fails with ConveyorError `permission_denied` if the client is another user, and the pipeline is not for those. */
  async confirmPipeline(spec: PipelineSpec): Promise<void> {
    if (!isOtherUser(this.#identity)) return;
    if (usesNodeRights(spec)) requireOwner(this.#identity, "apply built-in steps or references");
    const source = await this.context.plane.read(
      (state) => findSharedSource(state, spec),
      { consistency: "linearizable" },
    );
    if (source === undefined) return;
    const action = `read the source ${
      JSON.stringify(source)
    }, which is kept for pipelines with built-in steps`;
    requireOwner(this.#identity, action);
  }

  /** Throws ConveyorError `permission_denied` if another user pushes records as a built-in source. */
  checkPushedSources(sourceIds: ReadonlySet<string>): void {
    for (const sourceId of sourceIds) {
      if (!mayBeBuiltInSource(sourceId)) continue;
      if (!isBuiltInObject(this.context.plane.localState, { sourceId })) continue;
      requireOwner(this.#identity, `push as the built-in source ${JSON.stringify(sourceId)}`);
    }
  }

  #mayUseInstance(serviceId: string): boolean {
    const registered = this.context.plane.localState.services.get(serviceId);
    return mayUseInstance(this.#identity, serviceId, registered?.name);
  }

  checkNames(names: readonly string[] | ReadonlySet<string>): void {
    if (matchesNames(this.#identity, names)) return;
    const name = [...names].find((one) => !this.mayUse(one)) ?? "";
    this.#names = [...names];
    const message =
      `${describe(this.#identity)} is limited to ${this.#identity.only.join(", ")}; ` +
      `it may not use ${JSON.stringify(name)}`;
    throw new ConveyorError("permission_denied", message);
  }

  mayUse(name: string): boolean {
    return matchesNames(this.#identity, [name]);
  }

  /** Records the call, if it belongs into the audit log. */
  report(code: Code): void {
    const isRefused = code === Code.UNAUTHENTICATED || code === Code.PERMISSION_DENIED;
    if (!this.#isAudited && !isRefused) return;
    const { auditedNames, auditedNameLength } = GRPC_LIMITS;
    this.context.audit?.record({
      client: this.#identity.name,
      address: this.raw.getPeer().replace(/:\d+$/, ""),
      method: this.method,
      names: this.#names.slice(0, auditedNames).map((name) => name.slice(0, auditedNameLength)),
      revision: this.revision,
      status: codeName(code),
    });
  }
}
