type Stored = { schema: string; schemaType?: string; references?: unknown };

/** A schema registry on loopback, for the answers that a real one gives only when it fails. */
export class MockRegistry {
  /** Answers all requests, or all that register, if it is set. */
  failure: { readonly status: number; readonly isForWrites?: boolean } | undefined;
  authorization: string | null = null;
  /** Subjects that get a 403. */
  readonly forbidden = new Set<string>();
  lastHeaders = new Headers();
  readonly schemas: Stored[] = [];
  readonly subjects = new Map<string, number[]>();
  readonly #server: Deno.HttpServer<Deno.NetAddr>;
  readonly url: string;

  constructor(tls?: { readonly cert: string; readonly key: string }) {
    const options = { hostname: "127.0.0.1", port: 0, onListen() {}, ...tls };
    this.#server = Deno.serve(options, (request) => this.#answer(request));
    this.url = `${tls ? "https" : "http"}://127.0.0.1:${this.#server.addr.port}`;
  }

  add(subject: string, schema: Stored): number {
    const id = this.schemas.push(schema);
    this.subjects.set(subject, [...this.subjects.get(subject) ?? [], id]);
    return id;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }

  async #answer(request: Request): Promise<Response> {
    const [, kind, name = "", part, version] = new URL(request.url).pathname.split("/");
    const body = request.method === "POST" ? await request.json() as Stored : undefined;
    const refuse = (status: number) =>
      Response.json({ error_code: status * 100 + 1, message: "refused" }, { status });
    if (request.headers.get("authorization") !== this.authorization) return refuse(401);
    this.lastHeaders = new Headers(request.headers);
    if (this.forbidden.has(name)) return refuse(403);
    if (this.failure && (!this.failure.isForWrites || (body && part))) {
      return refuse(this.failure.status);
    }
    if (kind !== "schemas" && kind !== "subjects") return new Response("", { status: 404 });
    const ids = this.subjects.get(decodeURIComponent(name)) ?? [];
    const id = kind === "schemas"
      ? Number(part)
      : body === undefined
      ? ids.at(version === "latest" ? -1 : Number(version) - 1)
      : ids.find((it) => this.schemas[it - 1]?.schema === body.schema) ??
        (part === undefined ? undefined : this.add(decodeURIComponent(name), body));
    const schema = this.schemas[(id ?? 0) - 1];
    return schema === undefined
      ? refuse(404)
      : Response.json({ id, version: ids.indexOf(id!) + 1, ...schema });
  }
}
