/** A real OpenSearch behind a proxy, which checks credentials, makes outages and counts repeats. */
import assert from "node:assert/strict";
import { BOX_ADDRESS } from "../box/layout.ts";
import type { Line } from "./writer.ts";

/** The credentials in the manual. */
const AUTHORIZATION = `Basic ${btoa("USER:PASSWORD")}`;
const PAGE_SIZE = 500;

export type LogDocument = Line & {
  readonly time: string;
  readonly host: string;
  readonly container: { readonly name: string };
};

type Hit = { readonly _source: LogDocument; readonly sort: readonly string[] };

export class LogStore implements AsyncDisposable {
  isDown: boolean = false;
  refusedCount: number = 0;
  /** OpenSearch ignores a document whose id it has, so its content alone would hide these. */
  repeatCount: number = 0;
  readonly #proxy: Deno.HttpServer<Deno.NetAddr>;

  constructor(private readonly serverOrigin: string) {
    const options = { hostname: BOX_ADDRESS, port: 0, onListen: () => {} };
    this.#proxy = Deno.serve(options, (request) => this.#forward(request));
  }

  get origin(): string {
    return `http://${BOX_ADDRESS}:${this.#proxy.addr.port}`;
  }

  /** `query` has the syntax of Lucene. */
  async count(query: string): Promise<number> {
    await this.#post("_refresh");
    return JSON.parse(await this.#post(`_count?q=${encodeURIComponent(query)}`)).count;
  }

  async readAll(): Promise<LogDocument[]> {
    await this.#post("_refresh");
    const hits: Hit[] = [];
    for (;;) {
      const search = { size: PAGE_SIZE, sort: ["_id"], search_after: hits.at(-1)?.sort };
      const page: Hit[] = JSON.parse(await this.#post("_search", search)).hits.hits;
      if (page.length === 0) return hits.map((hit) => hit._source);
      hits.push(...page);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#proxy.shutdown();
  }

  async #post(path: string, body?: object): Promise<string> {
    const response = await fetch(`${this.serverOrigin}/containers-*/${path}`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body) ?? null,
    });
    const text = await response.text();
    assert.ok(response.ok, text);
    return text;
  }

  async #forward(request: Request): Promise<Response> {
    const { method, headers, url } = request;
    const body = await request.bytes();
    if (headers.get("authorization") !== AUTHORIZATION) return new Response(null, { status: 401 });
    if (this.isDown) {
      this.refusedCount++;
      return new Response(null, { status: 503 });
    }
    const response = await fetch(`${this.serverOrigin}${new URL(url).pathname}`, {
      method,
      headers: { "content-type": headers.get("content-type") ?? "" },
      body,
    });
    const text = await response.text();
    this.repeatCount += text.match(/"status":409/g)?.length ?? 0;
    return new Response(text, { status: response.status });
  }
}
