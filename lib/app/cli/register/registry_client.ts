import { type Client, type Metadata, type ServiceError, status as Code } from "@grpc/grpc-js";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { CLI_LIMITS, type Clock } from "../../../base/mod.ts";
import type { HeartbeatRequest } from "../../../../proto/gen/conveyor_etl/registry/HeartbeatRequest.ts";
import type { HeartbeatResponse__Output } from "../../../../proto/gen/conveyor_etl/registry/HeartbeatResponse.ts";
import { CallError, type ClusterClient, statusError } from "../client.ts";
import type { CheckResult } from "./checker.ts";
import type { Listing } from "./request.ts";

const PAGE_SIZE = 100;

/** The calls for one service. Each throws CallError or NoNodeError. */
export interface Registry {
  /** Returns the registration id. */
  register(): Promise<string>;
  /** Returns false if the registration has ended. */
  heartbeat(registrationId: string, result: CheckResult): Promise<boolean>;
  /** Whether the service id has any registration that is not unhealthy. */
  isListed(): Promise<boolean>;
  /** Succeeds also if the registration has ended before. */
  deregister(registrationId: string): Promise<void>;
}

/** Whether the same call fails on every node. */
export function isRefusal(error: unknown): error is CallError {
  const codes = [Code.INVALID_ARGUMENT, Code.UNAUTHENTICATED, Code.PERMISSION_DENIED];
  return error instanceof CallError && codes.includes(error.code);
}

export class RegistryClient implements Registry {
  readonly #methods = loadProtos().registry;

  constructor(
    private readonly client: ClusterClient,
    private readonly clock: Clock,
    private readonly listing: Listing,
  ) {}

  async register(): Promise<string> {
    const { Register } = this.#methods;
    const call = this.client.call(Register, this.listing.request, CLI_LIMITS.registerTimeoutMs);
    return (await this.#leaveFailedNode(call)).registration_id;
  }

  heartbeat(registration_id: string, result: CheckResult): Promise<boolean> {
    const health = result.kind === "passes"
      ? { status: "HEALTH_STATUS_HEALTHY" } as const
      : { status: "HEALTH_STATUS_UNHEALTHY", message: `check failed: ${result.reason}` } as const;
    const request = { service_id: this.listing.serviceId, registration_id, health };
    return this.#leaveFailedNode(
      this.client.tryNodes((client, metadata) => this.#sendHeartbeat(client, metadata, request)),
    );
  }

  /** No call selects by id, so this reads the pages around it. */
  async isListed(): Promise<boolean> {
    const { serviceId } = this.listing;
    let after = [...serviceId].slice(0, -1).join("");
    do {
      const request = { after, limit: PAGE_SIZE };
      const { services, next } = await this.#leaveFailedNode(
        this.client.call(this.#methods.ListServices, request, CLI_LIMITS.heartbeatTimeoutMs),
      );
      if (services.some(({ identity }) => identity?.service_id === serviceId)) return true;
      after = next;
    } while (after !== "" && after < serviceId);
    return false;
  }

  async deregister(registration_id: string): Promise<void> {
    const request = { service_id: this.listing.serviceId, registration_id };
    const call = this.client.call(this.#methods.Deregister, request, CLI_LIMITS.heartbeatTimeoutMs);
    await this.#leaveFailedNode(call).catch((error) => {
      const hasEnded = error instanceof CallError &&
        [Code.NOT_FOUND, Code.ABORTED].includes(error.code);
      if (!hasEnded) throw error;
    });
  }

  /** The client stays with a node after a call with an unknown outcome, as that of a node that hangs. */
  async #leaveFailedNode<T>(call: Promise<T>): Promise<T> {
    try {
      return await call;
    } catch (error) {
      if (error instanceof CallError) this.client.selectNextServer();
      throw error;
    }
  }

  /** Each heartbeat opens its own stream, so that it has a deadline. */
  #sendHeartbeat(client: Client, metadata: Metadata, request: HeartbeatRequest): Promise<boolean> {
    const { path, requestSerialize, responseDeserialize } = this.#methods.Heartbeat;
    const deadline = this.clock.wall() + CLI_LIMITS.heartbeatTimeoutMs;
    const stream = client.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      metadata,
      { deadline },
    );
    return new Promise((resolve, reject) => {
      stream.on("data", ({ acknowledged }: HeartbeatResponse__Output) => resolve(acknowledged));
      stream.on("error", (error: ServiceError) => {
        // A heartbeat can be repeated, so a node without an answer counts as unavailable.
        const isSilent = error.code === Code.DEADLINE_EXCEEDED || error.code === Code.CANCELLED;
        reject(isSilent ? statusError(Code.UNAVAILABLE, "no answer") : error);
      });
      stream.on("end", () => reject(statusError(Code.UNAVAILABLE, "no answer")));
      stream.end(request);
    });
  }
}
