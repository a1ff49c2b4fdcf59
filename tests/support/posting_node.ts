// A real node with pipelines that have an `http` source, used as a user does.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { Pipeline } from "../../lib/api/http/api/contract.ts";
import type { NodeOptions } from "../../scripts/node_process.ts";
import { runProgram, TestNode, withTempDir } from "./nodes.ts";
import { until } from "./until.ts";

export type Answer = { readonly status: number; readonly text: string };

export class PostingNode {
  private constructor(
    public node: TestNode,
    readonly folder: string,
    private readonly options: Parameters<typeof TestNode.start>[0],
  ) {}

  /** Steps may use `folder`. */
  static run(
    { env = {}, dataDir, ...rest }: Partial<NodeOptions>,
    body: (node: PostingNode) => Promise<void>,
  ): Promise<void> {
    return withTempDir(async (folder) => {
      const options = {
        ...rest,
        dataDir: dataDir ?? join(folder, "data"),
        env: { CONVEYOR_STEPS__PATHS: folder, ...env },
      };
      const posting = new PostingNode(await TestNode.start(options), folder, options);
      await body(posting).finally(() => posting.node.crash());
    });
  }

  async start(): Promise<void> {
    this.node = await TestNode.start(this.options);
  }

  /** `specs`: by the name of the pipeline, its fields other than `source`. */
  async apply(specs: Readonly<Record<string, object>>): Promise<void> {
    const documents = Object.entries(specs).map(([name, spec]) =>
      JSON.stringify({
        ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name } },
        spec: { source: { http: {} }, ...spec },
      })
    );
    const path = join(this.folder, "pipelines.yaml");
    await Deno.writeTextFile(path, documents.join("\n---\n"));
    const { code, stdout, stderr } = await runProgram([
      "apply",
      "-f",
      path,
      "--server",
      this.node.address,
    ]);
    assert.equal(code, 0, stderr + stdout);
  }

  async request(path: string, init?: RequestInit): Promise<Answer> {
    const { http } = await this.node.process.event("serving");
    const response = await fetch(`http://${http}${path}`, init);
    return { status: response.status, text: await response.text() };
  }

  /** Waits until the node serves the path. */
  tryPost(name: string, body: unknown, init: RequestInit = {}): Promise<Answer> {
    return until("the source runs", async () => {
      const options = { method: "POST", body: JSON.stringify(body), ...init };
      const answer = await this.request(`/push/${name}`, options);
      return answer.status === 404 || /has not started|is starting/.test(answer.text)
        ? undefined
        : answer;
    });
  }

  async post(name: string, body: unknown): Promise<void> {
    const { status, text } = await this.tryPost(name, body);
    assert.equal(status, 200, text);
  }

  /** Waits until the HTTP API shows the pipeline as expected. */
  when(name: string, isExpected: (pipeline: Pipeline) => boolean): Promise<Pipeline> {
    let last = "";
    return until(`${name}: ${isExpected}`, async () => {
      const { status, text } = await this.request(`/api/pipelines/${name}`);
      const pipeline: Pipeline | undefined = status === 200 ? JSON.parse(last = text) : undefined;
      return pipeline && isExpected(pipeline) ? pipeline : undefined;
    }, { everyMs: 50, state: () => last });
  }
}

/** A web service that collects the bodies for which `respond` returns 200. */
export function webService(
  respond: (path: string) => number | Promise<number>,
): AsyncDisposable & { readonly url: string; readonly received: string[] } {
  const received: string[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const body = await request.text();
    const status = await respond(new URL(request.url).pathname);
    if (status === 200) received.push(body);
    return new Response(null, { status });
  });
  const url = `http://127.0.0.1:${server.addr.port}`;
  return { url, received, [Symbol.asyncDispose]: () => server.shutdown() };
}
