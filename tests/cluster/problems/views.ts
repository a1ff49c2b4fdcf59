// The places in which an operator sees problems.

import assert from "node:assert/strict";
import type { ProblemJson } from "../../../lib/base/mod.ts";
import type { AlertMessage } from "../../../lib/engine/alerts/alert_message.ts";
import type { ClusterNode } from "../../support/cluster.ts";
import { retry } from "../../support/until.ts";
import { cli, request } from "../webhooks.ts";

export type Shown = Pick<ProblemJson, "code" | "pipeline" | "node">;

/** Returns the problems other than advice. */
export type View = () => Promise<readonly Shown[]> | readonly Shown[];

/** The receiver of `alerts.url` and `alerts.heartbeat_url`. */
export class AlertReceiver implements AsyncDisposable {
  readonly messages: AlertMessage[] = [];
  heartbeatCount = 0;
  status = 200;
  /** The text of the latest message that has got another status. */
  refused = "";
  readonly #server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      if (request.method === "GET") return new Response(`${++this.heartbeatCount}`);
      const message = await request.json();
      if (this.status === 200) this.messages.push(message);
      else this.refused = message.text;
      return new Response(null, { status: this.status });
    },
  );

  settings(after: string): Record<string, string> {
    const url = `http://127.0.0.1:${this.#server.addr.port}/hidden-path`;
    return {
      CONVEYOR_ALERTS__URL: url,
      CONVEYOR_ALERTS__HEARTBEAT_URL: url,
      CONVEYOR_ALERTS__AFTER: after,
    };
  }

  readonly view: View = () => {
    const changes = this.messages.flatMap(({ problems }) => problems);
    const latest = new Map(changes.map((it) => [`${nameOf(it)} ${it.stage}`, it]));
    return [...latest.values()].filter(({ state }) => state === "started");
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }
}

export function commandView(node: ClusterNode): View {
  return async () => {
    const { stdout, stderr, code } = await cli(node, "get", "problems", "-o", "json");
    assert.equal(code, 0, stderr);
    return JSON.parse(stdout).problems.filter((it: ProblemJson) => it.effect !== "advice");
  };
}

export function metricsView(node: ClusterNode): View {
  return async () => {
    const series = (await request(node, "/metrics")).text.match(/^conveyor_problems\{.*/gm) ?? [];
    return series
      .map((line) => Object.fromEntries(line.matchAll(/(\w+)="(.*?)"/g).map(([, ...pair]) => pair)))
      .filter(({ effect }) => effect !== "advice")
      .map(fromLabels);
  };
}

export function fromLabels({ code, pipeline, node_id }: Record<string, string>): Shown {
  return { code: code!, pipeline: pipeline || null, node: Number(node_id) || null };
}

function nameOf({ code, pipeline, node }: Shown): string {
  return `${pipeline ?? `node ${node}`}: ${code}`;
}

/** Waits until each view has just these problems, each with its node. */
export async function expectProblems(
  views: Readonly<Record<string, View>>,
  expected: readonly string[],
): Promise<void> {
  for (const [name, view] of Object.entries(views)) {
    await retry(`${name} shows the problems`, async () => {
      const shown = await view();
      assert.deepEqual([...new Set(shown.map(nameOf))].sort(), expected.toSorted());
      assert.deepEqual(shown.filter(({ node }) => node === null), []);
    });
  }
}
