// A node with TLS and authentication, and clients for it.

import { join } from "@std/path";
import { Metadata } from "@grpc/grpc-js";
import type { CreateTokenRequest } from "../../proto/gen/conveyor_etl/access/CreateTokenRequest.ts";
import { NodeProcess } from "../../scripts/node_process.ts";
import { type CertificatePaths, clientSecurity, TestAuthority, tlsFlags } from "./certificates.ts";
import { type ClientMethod, GrpcClient } from "./grpc_client.ts";
import { PROTOS, withTempDir } from "./nodes.ts";
import { withTimeout } from "./until.ts";

export const ADMIN_TOKEN = "the-admin-token-of-this-test";

export function bearer(token: string): Metadata {
  const metadata = new Metadata();
  metadata.set("authorization", `Bearer ${token}`);
  return metadata;
}

export class SecureNode {
  private constructor(
    readonly process: NodeProcess,
    readonly dir: string,
    readonly authority: TestAuthority,
    /** The certificate of a client. */
    readonly client: CertificatePaths,
    /** `host:port` */
    readonly grpcAddress: string,
    readonly httpAddress: string,
  ) {}

  static async start(
    dir: string,
    flags: readonly string[] = [],
    env: Readonly<Record<string, string>> = {},
  ): Promise<SecureNode> {
    const authority = await TestAuthority.create(join(dir, "certs"));
    const adminTokenFile = join(dir, "admin.token");
    await Deno.writeTextFile(adminTokenFile, `${ADMIN_TOKEN}\n`);
    const process = NodeProcess.start({
      dataDir: join(dir, "data"),
      env,
      flags: [
        ...tlsFlags(await authority.node("node-1")),
        `--admin-token-file=${adminTokenFile}`,
        ...flags,
      ],
    });
    const state = () => process.describe();
    const { grpc, http } = await withTimeout("the node serves", process.event("serving"), {
      state,
    });
    const client = await authority.client("client");
    return new SecureNode(process, dir, authority, client, String(grpc), String(http));
  }

  /** The gRPC, HTTP and Raft ports. */
  async ports(): Promise<number[]> {
    const { grpc, http, raft } = await this.process.event("serving");
    return [grpc, http, raft].map((address) => Number(String(address).split(":").at(-1)));
  }

  /** Opens a connection. The caller closes it. */
  connect(files: CertificatePaths = this.client): GrpcClient {
    return new GrpcClient(this.grpcAddress, clientSecurity("127.0.0.1", files));
  }

  /** Makes a call as the admin. */
  async call<In, Out>(method: ClientMethod<In, Out>, request: In): Promise<Out> {
    using client = this.connect();
    return await client.call(method, request, bearer(ADMIN_TOKEN));
  }

  /** Returns the new token. */
  async createToken(request: CreateTokenRequest): Promise<string> {
    return (await this.call(PROTOS.access.CreateToken, request)).token;
  }
}

/** Runs `body` with a new node. Errors include the node's log. */
export function withSecureNode(
  body: (node: SecureNode) => Promise<void>,
  flags: readonly string[] = [],
): Promise<void> {
  return withTempDir(async (dir) => {
    const node = await SecureNode.start(dir, flags);
    try {
      await body(node);
    } catch (error) {
      throw new Error(`${error}\n\nThe node's log:\n${node.process.describe()}`, { cause: error });
    } finally {
      await node.process.stop("SIGKILL");
    }
  });
}
