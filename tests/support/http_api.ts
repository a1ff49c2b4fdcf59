// Client of the HTTP API that compares every response with the OpenAPI document of the node.

import assert from "node:assert/strict";
import Ajv, { type ValidateFunction } from "ajv/dist/2020.js";
import type { Input, Output, RouteName } from "../../lib/api/http/api/contract.ts";
import { toRequest } from "../../lib/api/http/api/request.ts";
import { withTimeout } from "./until.ts";

type Content = { readonly content: Readonly<Record<string, { readonly schema: object }>> };
type Operation = { readonly responses: Readonly<Record<"200" | "default", Content>> };
type Document = {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: { readonly Error: object } };
};

export type ApiResponse<Name extends RouteName> = {
  readonly status: number;
  readonly body: Output<Name>;
  readonly headers: Headers;
};

export class HttpApiClient {
  /** Routes that have answered successfully. */
  readonly used = new Set<RouteName>();
  readonly #ajv = new Ajv.default({ strict: false, validateFormats: false });

  private constructor(readonly url: string, readonly document: Document) {}

  static async connect(url: string): Promise<HttpApiClient> {
    const response = await fetch(`${url}/api/openapi.json`);
    const client = new HttpApiClient(url, await response.json());
    client.used.add("GET /api/openapi.json");
    return client;
  }

  /** Sends a request, and checks that the response is as documented. */
  async request<Name extends RouteName>(
    route: Name,
    input: Input<Name>,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<ApiResponse<Name>> {
    const { method, url, body } = toRequest(route, input);
    const response = await fetch(`${this.url}${url}`, {
      method,
      headers: { ...(body !== undefined && { "content-type": "application/json" }), ...headers },
      ...(body !== undefined && { body }),
    });
    const data = await response.json();
    this.#check(route, response.ok, data);
    return { status: response.status, body: data, headers: response.headers };
  }

  /** The body of a successful response. */
  async call<Name extends RouteName>(route: Name, input: Input<Name>): Promise<Output<Name>> {
    const { status, body } = await this.request(route, input);
    assert.equal(status, 200, `${route}: ${JSON.stringify(body)}`);
    return body;
  }

  /** Reads events until `isLast` returns true for one. */
  async events<Name extends RouteName>(
    route: Name,
    input: Input<Name>,
    isLast: (event: Output<Name>) => boolean,
  ): Promise<Output<Name>[]> {
    const abort = new AbortController();
    const response = await fetch(`${this.url}${toRequest(route, input).url}`, {
      signal: abort.signal,
    });
    assert.equal(response.status, 200);
    const events: Output<Name>[] = [];
    const read = async () => {
      let text = "";
      for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
        text += chunk;
        const parts = text.split("\n\n");
        text = parts.pop() ?? "";
        for (const part of parts.filter((part) => part.startsWith("data: "))) {
          const event = JSON.parse(part.slice("data: ".length));
          this.#check(route, true, event);
          events.push(event);
          if (isLast(event)) return;
        }
      }
    };
    try {
      await withTimeout(`events of ${route}`, read());
    } finally {
      abort.abort();
    }
    return events;
  }

  #check(route: RouteName, isSuccess: boolean, data: unknown): void {
    const [method = "", path = ""] = route.split(" ");
    const operation = this.document.paths[path]?.[method.toLowerCase()];
    assert.ok(operation, `${route} is not documented`);
    const [{ schema }] = Object.values(operation.responses[200].content) as [{ schema: object }];
    const validate: ValidateFunction = this.#ajv.compile(
      isSuccess ? schema : this.document.components.schemas.Error,
    );
    assert.ok(validate(data), `${route}: ${this.#ajv.errorsText(validate.errors)}`);
    if (isSuccess) this.used.add(route);
  }
}
