// Calls to a cluster whose nodes restart. Each attempt goes to the next node.

import { type ClientReadableStream, Metadata, status as Code } from "@grpc/grpc-js";
import type { ClusterNode, TestCluster } from "../../support/cluster.ts";
import type { ClientMethod } from "../../support/grpc_client.ts";
import { NodeClient } from "../../support/node_client.ts";
import { until } from "../../support/until.ts";

export const ADMIN_TOKEN = "the-admin-token-of-the-soak";

const DEADLINE_MS = 20_000;
const RETRY_MS = 200;

export type Answer = { readonly status: number; readonly text: string };

export class Clients {
  #turn = 0;

  constructor(private readonly cluster: TestCluster) {}

  nextNode(): ClusterNode {
    const { nodes } = this.cluster;
    return nodes[this.#turn++ % nodes.length]!;
  }

  /** Repeats the call until a node answers. Throws if the node rejects it. */
  async call<In, Out>(
    method: ClientMethod<In, Out>,
    request: NoInfer<In>,
    token = ADMIN_TOKEN,
  ): Promise<Out> {
    return (await this.#repeat(method, request, token, []))!;
  }

  /** Calls as another process does, through a connection of its own. */
  async callApart<In, Out>(method: ClientMethod<In, Out>, request: NoInfer<In>): Promise<Out> {
    using stack = new DisposableStack();
    const connect = ({ addresses }: ClusterNode): NodeClient =>
      stack.adopt(new NodeClient(addresses.grpc), (it) => it.close());
    return (await this.#repeat(method, request, ADMIN_TOKEN, [], connect))!;
  }

  /** For a call whose repeat is rejected with one of `codes`; the result is then undefined. */
  callOnce<In, Out>(
    method: ClientMethod<In, Out>,
    request: NoInfer<In>,
    codes: readonly Code[] = [Code.NOT_FOUND, Code.ALREADY_EXISTS],
  ): Promise<Out | undefined> {
    return this.#repeat(method, request, ADMIN_TOKEN, codes);
  }

  async #repeat<In, Out>(
    method: ClientMethod<In, Out>,
    request: In,
    token: string,
    allowed: readonly Code[],
    connect = (node: ClusterNode): NodeClient => node.client,
  ): Promise<Out | undefined> {
    let last = "";
    const result = await until(method.path, async () => {
      const result = await connect(this.nextNode()).tryCall(method, request, { token });
      if (result.type === "done") return result;
      last = result.details;
      return result.type === "rejected" ? result : undefined;
    }, { everyMs: RETRY_MS, state: () => last });
    if (result.type === "done") return result.value;
    if (allowed.includes(result.code)) return undefined;
    throw new Error(`${method.path}: ${Code[result.code]}: ${result.details}`);
  }

  /** Sends one message on a new stream until `pick` finds a result in a response. */
  exchange<In, Out, Result>(
    { path, requestSerialize, responseDeserialize }: ClientMethod<In, Out>,
    request: NoInfer<In>,
    pick: (response: Out) => Result | undefined,
  ): Promise<Result> {
    let last = "";
    const attempt = (): Promise<Result | undefined> =>
      new Promise((resolve) => {
        const stream = this.nextNode().client.channel.makeBidiStreamRequest(
          path,
          requestSerialize,
          responseDeserialize,
          adminMetadata(),
          { deadline: Date.now() + DEADLINE_MS },
        );
        stream.on("data", (response: Out) => {
          const result = pick(response);
          if (result === undefined) return;
          stream.end();
          resolve(result);
        });
        stream.on("error", ({ message }: Error) => last = message);
        stream.on("status", () => resolve(undefined));
        stream.write(request);
      });
    return until(path, attempt, { everyMs: RETRY_MS, state: () => last });
  }

  /** Opens a watch whose events are read and dropped. */
  watch<In, Out>(
    { path, requestSerialize, responseDeserialize }: ClientMethod<In, Out>,
    request: NoInfer<In>,
    node = this.nextNode(),
  ): Disposable {
    const stream: ClientReadableStream<Out> = node.client.channel.makeServerStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request,
      adminMetadata(),
    );
    stream.on("data", () => {});
    stream.on("error", () => {});
    return { [Symbol.dispose]: () => stream.cancel() };
  }

  async request(node: ClusterNode, path: string, init: RequestInit = {}): Promise<Answer> {
    const { http } = await node.process.event("serving");
    const response = await fetch(`http://${http}${path}`, {
      signal: AbortSignal.timeout(DEADLINE_MS),
      ...init,
      headers: { authorization: `Bearer ${ADMIN_TOKEN}`, ...init.headers },
    });
    return { status: response.status, text: await response.text() };
  }

  /** Repeats the request until its status is 200. */
  async post(path: string, body: string, idempotencyKey: string): Promise<void> {
    const init = { method: "POST", body, headers: { "idempotency-key": idempotencyKey } };
    let last: Answer | undefined;
    await until(`POST ${path}`, async () => {
      last = await this.request(this.nextNode(), path, init)
        .catch((error) => ({ status: 0, text: String(error) }));
      return last.status === 200 || undefined;
    }, { everyMs: RETRY_MS, state: () => JSON.stringify(last) });
  }
}

function adminMetadata(): Metadata {
  const metadata = new Metadata();
  metadata.set("authorization", `Bearer ${ADMIN_TOKEN}`);
  return metadata;
}
