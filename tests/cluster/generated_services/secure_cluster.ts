// Three nodes that require certificates and tokens.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { LANGUAGES } from "../../../lib/app/cli/flags.ts";
import type { StepKind } from "../../../lib/app/cli/starters/project.ts";
import {
  type CertificatePaths,
  clientSecurity,
  TestAuthority,
  tlsFlags,
} from "../../support/certificates.ts";
import { type ClusterNode, PROTOS, type TestCluster } from "../../support/cluster.ts";
import { type ClientMethod, GrpcClient } from "../../support/grpc_client.ts";
import { runProgram } from "../../support/nodes.ts";
import { ADMIN_TOKEN, bearer } from "../../support/secure_node.ts";
import { retry, until } from "../../support/until.ts";

export const KINDS = ["sink", "transform", "source"] as const;

type Env = Record<string, string>;

function tlsEnv(prefix: string, { ca, cert, key }: CertificatePaths): Env {
  return { [`${prefix}CA`]: ca, [`${prefix}CERT`]: cert, [`${prefix}KEY`]: key };
}

export class SecureCluster {
  /** The node that the test calls. */
  contact: ClusterNode;

  private constructor(
    readonly cluster: TestCluster,
    private readonly authority: TestAuthority,
    readonly clientFiles: CertificatePaths,
    private readonly serviceFiles: CertificatePaths,
  ) {
    this.contact = cluster.node(1);
  }

  static async start(cluster: TestCluster): Promise<SecureCluster> {
    const authority = await TestAuthority.create(join(cluster.dir, "certs"));
    await Deno.writeTextFile(join(cluster.dir, "admin.token"), ADMIN_TOKEN);
    const clientFiles = await authority.client("client");
    const secure = new SecureCluster(cluster, authority, clientFiles, await authority.node("svc"));
    await secure.startNodes();
    await secure.#writeTokens("first");
    return secure;
  }

  /** Each token allows only the names of the services, not their ids. */
  async #writeTokens(prefix: string): Promise<void> {
    for (const kind of KINDS) {
      const { token } = await this.call(PROTOS.access.CreateToken, {
        name: `${prefix}-${kind}`,
        role: kind === "source" ? "ROLE_SOURCE" : "ROLE_WORKER",
        only: LANGUAGES.map((language) => `My-${language}-${kind}`),
      });
      await Deno.writeTextFile(this.#tokenFile(kind), `${token}\n`);
    }
  }

  #tokenFile(kind: StepKind): string {
    return join(this.cluster.dir, `${kind}.token`);
  }

  async replaceTokens(): Promise<void> {
    await this.#writeTokens("second");
    for (const kind of KINDS) await this.call(PROTOS.access.RevokeToken, { name: `first-${kind}` });
  }

  async startNodes(): Promise<void> {
    const tokenFlag = `--admin-token-file=${join(this.cluster.dir, "admin.token")}`;
    await Promise.all(this.cluster.nodes.map(async (node) => {
      const files = await this.authority.node(`node-${node.id}`);
      await node.start({ flags: [...tlsFlags(files), tokenFlag] });
    }));
  }

  /** Calls as the admin, and retries while there is no leader. */
  async call<In, Out>(method: ClientMethod<In, Out>, request: In): Promise<Out> {
    let response: Out | undefined;
    await retry(method.path, async () => {
      const security = clientSecurity("127.0.0.1", this.clientFiles);
      using client = new GrpcClient(this.contact.addresses.grpc, security);
      response = await client.call(method, request, bearer(ADMIN_TOKEN));
    });
    return response!;
  }

  leader(): Promise<ClusterNode> {
    return until("a leader", async () => {
      const { leader_id } = await this.call(PROTOS.admin.GetClusterStatus, {});
      return this.cluster.nodes.find(({ id }) => id === Number(leader_id));
    });
  }

  async apply(manifests: readonly object[]): Promise<void> {
    const path = join(this.cluster.dir, "pipelines.yaml");
    await Deno.writeTextFile(path, manifests.map((it) => JSON.stringify(it)).join("\n---\n"));
    const env = this.#clientEnv([this.contact], ADMIN_TOKEN);
    const { code, stderr } = await runProgram(["apply", "-f", path], { env });
    assert.equal(code, 0, stderr);
  }

  /** The service serves with TLS too, and tries `first` before the other nodes. */
  serviceEnv(kind: StepKind, first: ClusterNode): Env {
    return {
      ...this.#clientEnv([first, ...this.cluster.others(first)], ""),
      CONVEYOR_TOKEN_FILE: this.#tokenFile(kind),
      ...tlsEnv("SERVICE_TLS__", this.serviceFiles),
    };
  }

  #clientEnv(nodes: readonly ClusterNode[], token: string): Env {
    return {
      CONVEYOR_SERVER: nodes.map(({ addresses }) => addresses.grpc).join(","),
      CONVEYOR_TOKEN: token,
      ...tlsEnv("CONVEYOR_TLS__", this.clientFiles),
    };
  }
}
