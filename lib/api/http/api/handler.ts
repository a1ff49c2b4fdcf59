import type { z } from "zod";
import type { Identity } from "../../../base/auth/mod.ts";
import type { Millis } from "../../../base/mod.ts";
import type { NodeTrials } from "../../../engine/trial/mod.ts";
import type { ClientMethod, GrpcCaller } from "../../grpc/mod.ts";
import type { Output, RouteName } from "./contract.ts";
import type { RateMeter } from "./rate_meter.ts";
import type { ROUTES } from "./routes.ts";

/** Calls methods as the client of a request. */
export interface ApiCaller extends GrpcCaller {
  /** Resolves when the stream has ended. Fails with ConveyorError. */
  stream<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
    onMessage: (message: Response) => void,
  ): Promise<void>;
}

/** What handlers need besides the parameters of a request. */
export type ApiContext = {
  readonly identity: Identity;
  readonly grpc: ApiCaller;
  readonly rates: RateMeter;
  readonly runTrial: NodeTrials["run"];
  /** Wall-clock time. */
  readonly now: () => Millis;
};

/** Parameters of a request after their validation. */
export type Parameters<Name extends RouteName> = z.output<typeof ROUTES[Name]["input"]>;

export type Handler<Name extends RouteName> = (
  parameters: Parameters<Name>,
  context: ApiContext,
) => Promise<Output<Name>>;

/** Routes that need the request itself, so `HttpApi` handles them. */
type SpecialRoute =
  | `${"GET" | "POST" | "DELETE"} /api/session`
  | "GET /api/openapi.json"
  | "GET /api/events"
  | "GET /api/pipelines/{id}/tap";

export type HandledRoute = Exclude<RouteName, SpecialRoute>;

export type Handlers<Name extends HandledRoute = HandledRoute> = {
  readonly [Each in Name]: Handler<Each>;
};

export type ApiResponse = {
  readonly status: number;
  readonly body: unknown;
  readonly headers?: Readonly<Record<string, string>>;
};
