// A node with jobs, for the tests of their pages.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import type { Page } from "playwright-core";
import type { Input, Output, RouteName } from "../../lib/api/http/api/contract.ts";
import { toRequest } from "../../lib/api/http/api/request.ts";
import { type TestNode, withNode, withTempDir } from "../support/nodes.ts";

export type JobNode = {
  readonly node: TestNode;
  readonly url: string;
  /** The folder that the jobs may use. */
  readonly dir: string;
  readonly call: <Name extends RouteName>(route: Name, input: Input<Name>) => Promise<Output<Name>>;
  /** `spec` has its fields, as YAML in one line. */
  readonly apply: (name: string, spec: string) => Promise<void>;
};

/** With a token, the node has authentication. */
export function withJobNode(body: (node: JobNode) => Promise<void>, token?: string): Promise<void> {
  return withTempDir(async (dir) => {
    if (token !== undefined) await Deno.writeTextFile(`${dir}/token`, token, { mode: 0o600 });
    const flags = token === undefined ? [] : ["--admin-token-file", `${dir}/token`];
    await withNode(async (node) => {
      const url = `http://${(await node.process.event("serving")).http}`;
      const call: JobNode["call"] = async (route, input) => {
        const { method, url: path, body = null } = toRequest(route, input);
        const authorization = token !== undefined && { authorization: `Bearer ${token}` };
        const headers = { "content-type": "application/json", ...authorization };
        const response = await fetch(url + path, { method, body, headers });
        const output = await response.json();
        assert.equal(response.status, 200, JSON.stringify(output));
        return output;
      };
      const apply: JobNode["apply"] = async (name, spec) => {
        const head = `apiVersion: conveyor.etl/v1\nkind: Job\nmetadata: { name: ${name} }`;
        const manifest = `${head}\nspec: { ${spec} }`;
        const { errors, pipelines } = await call("POST /api/manifests/apply", { manifest });
        assert.deepEqual([errors, pipelines[0]?.error], [[], ""]);
      };
      await body({ node, url, dir, call, apply });
    }, { flags, env: { CONVEYOR_STEPS__PATHS: dir } });
  });
}

export function press(page: Page, name: string): Promise<void> {
  return page.getByRole("button", { name, exact: true }).click();
}

/** Returns the first column of a query. */
export function readColumn(path: string, query: string): unknown[] {
  using database = new DatabaseSync(path, { readOnly: true });
  return database.prepare(query).all().map((row) => Object.values(row)[0]);
}
