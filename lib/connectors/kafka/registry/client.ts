/** The REST API of Confluent's schema registry, which others offer too. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { STEP_LIMITS, tryParseJson } from "../../../base/mod.ts";
import { HttpClient } from "../../../steps/http_client.ts";
import { exchange } from "../../../steps/http_request.ts";
import { PermanentError, type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import type { ReadingOptions } from "./options.ts";
import { httpsFieldsOf } from "../../../steps/tls_option.ts";

const SCHEMA = z.object({
  schema: z.string(),
  schemaType: z.string().nullish(),
  references: z.array(
    z.object({ name: z.string(), subject: z.string(), version: z.union([z.number(), z.string()]) }),
  ).nullish(),
});
const ID = z.object({ id: z.number().int() });
const VERSION = SCHEMA.extend({
  ...ID.shape,
  version: z.coerce.number().optional().catch(undefined),
});
const ERROR = z.object({ error_code: z.number(), message: z.string().nullish() });
const CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

export type Schema = z.output<typeof SCHEMA>;
export type Version = z.output<typeof VERSION>;

class ForbiddenError extends PermanentError {}

/** The compatibility of a subject does not allow a schema. */
export class ConflictError extends PermanentError {}

/** For the request that finds out whether keys have a schema. */
export function adviseOnKeys(error: unknown): never {
  if (!(error instanceof ForbiddenError)) throw error;
  throw new PermanentError(
    `${error.message}, or set keys: false in registry if keys have no schema`,
  );
}

/** Throws DecisionError if `tls` has no effect on one of the URLs, also on one that only an outage would bring into use. */
export function checkRegistryTls({ tls, url }: ReadingOptions): void {
  httpsFieldsOf(tls, "registry.tls", url);
}

/** Methods return undefined for what the registry does not have. They throw StepUnavailableError. */
export class RegistryClient {
  /** For messages. */
  readonly name: string;
  /** The one that has last responded comes first. */
  #urls: readonly URL[];
  readonly #clients = new Map<string, HttpClient>();

  constructor(private readonly options: ReadingOptions, private readonly context: StepContext) {
    this.#urls = [options.url].flat().map((url) => new URL(url));
    this.name = `the registry at ${this.#urls.map(({ host }) => host).join(", ")}`;
    checkRegistryTls(options);
  }

  /** `subject` selects the context, and is what some registries authorize. */
  findId(id: number, subject: string, signal: AbortSignal): Promise<Schema | undefined> {
    const path = `schemas/ids/${id}?subject=${encodeURIComponent(subject)}`;
    return this.#request(path, undefined, SCHEMA, signal);
  }

  findVersion(
    subject: string,
    version: number | string,
    signal: AbortSignal,
  ): Promise<Version | undefined> {
    // A schema can refer to a version that was deleted softly.
    const query = version === "latest" ? "" : "?deleted=true";
    const path = `${pathOf(subject)}/versions/${encodeURIComponent(version)}${query}`;
    return this.#request(path, undefined, VERSION, signal);
  }

  /** The id of the schema, if the subject has it. */
  async lookUp(subject: string, schema: Schema, signal: AbortSignal): Promise<number | undefined> {
    return (await this.#request(pathOf(subject), schema, ID, signal))?.id;
  }

  async register(subject: string, schema: Schema, signal: AbortSignal): Promise<number> {
    const answer = await this.#request(`${pathOf(subject)}/versions`, schema, ID, signal);
    if (answer !== undefined) return answer.id;
    throw new PermanentError(
      `the schema of ${subject} references a schema that is not in ${this.name}; register that one first`,
    );
  }

  async #request<T>(
    path: string,
    body: Schema | undefined,
    shape: z.ZodType<T>,
    signal: AbortSignal,
  ): Promise<T | undefined> {
    const urls = this.#urls;
    const outages: string[] = [];
    for (const base of urls) {
      try {
        const answer = await this.#requestAt(base, path, body, shape, signal);
        this.#urls = [base, ...urls.filter((url) => url !== base)];
        return answer;
      } catch (error) {
        const isOutage = error instanceof StepUnavailableError &&
          !(error instanceof PermanentError);
        if (!isOutage || signal.aborted) throw error;
        outages.push(error.message);
      }
    }
    throw new StepUnavailableError(outages.join("; "));
  }

  async #requestAt<T>(
    base: URL,
    path: string,
    body: Schema | undefined,
    shape: z.ZodType<T>,
    signal: AbortSignal,
  ): Promise<T | undefined> {
    const { logicalCluster, identityPool } = this.options;
    const url = `${base.origin}${base.pathname.replace(/\/+$/, "")}/${path}`;
    const client = this.#clientFor(base);
    const init = {
      ...body && { method: "POST", body: JSON.stringify(body) },
      headers: {
        accept: `${CONTENT_TYPE}, application/json`,
        ...body && { "content-type": CONTENT_TYPE },
        ...this.#authorization(base),
        ...logicalCluster && { "target-sr-cluster": logicalCluster },
        ...identityPool && { "confluent-identity-pool-id": identityPool },
      },
    };
    // An address that hangs leaves time for the others.
    const limit = { signal, limitMs: Math.ceil(STEP_LIMITS.callTimeoutMs / this.#urls.length) };
    const { status, json } = await exchange(client, url, init, this.context, limit, readJson).catch(
      (error: Error) => {
        // Another address can have a valid certificate.
        const isLasting = error instanceof PermanentError && this.#urls.length === 1;
        const Kind = isLasting ? PermanentError : StepUnavailableError;
        throw signal.aborted ? error : new Kind(`registry: ${error.message}`);
      },
    );
    const [answer, error] = [shape.safeParse(json), ERROR.safeParse(json).data];
    if (status === 200 && answer.success) return answer.data;
    if (status === 404 && error !== undefined && error.error_code > 404) return undefined;
    const cause = error?.message ? `: ${error.message.slice(0, 500).replace(/\.$/, "")}` : "";
    const remedy = REMEDIES[status] ?? (status < 405 ? REMEDIES[404] : "");
    const action = body ? `the schema for ${decodeURIComponent(path.split("/")[1] ?? "")}` : path;
    const isLasting = status < 500 && status !== 408 && status !== 429;
    const message = `the registry at ${base.host} responded to ${action} with ${status}${cause}` +
      (remedy && `; ${remedy}`);
    if (status === 409) throw new ConflictError(message);
    if (status === 403) throw new ForbiddenError(message);
    throw new (isLasting ? PermanentError : StepUnavailableError)(message);
  }

  #authorization({ username: inUrl, password: passwordInUrl }: URL): Record<string, string> {
    const { token, username = decodeURIComponent(inUrl), password } = this.options;
    if (token !== undefined) return { authorization: `Bearer ${token}` };
    if (username === "") return {};
    const pair = `${username}:${password ?? decodeURIComponent(passwordInUrl)}`;
    return { authorization: `Basic ${Buffer.from(pair).toString("base64")}` };
  }

  #clientFor({ origin: url }: URL): HttpClient {
    return this.#clients.getOrInsertComputed(
      url,
      () => new HttpClient({ url, tls: this.options.tls, tlsPath: "registry.tls" }),
    );
  }
}

const REMEDIES: Readonly<Record<number, string>> = {
  401:
    "check registry.username and password, or token; for OAuth in Confluent Cloud, also logicalCluster and identityPool",
  403: "give the user of registry the right to it",
  404: "check registry.url, which for Apicurio ends with /apis/ccompat/v7",
  409: "change the records or the compatibility of the subject",
};

function pathOf(subject: string): string {
  return `subjects/${encodeURIComponent(subject)}`;
}

async function readJson(response: Response): Promise<{ status: number; json: unknown }> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const part of response.body ?? []) {
    if ((length += part.length) > STEP_LIMITS.schemaBytes) {
      throw new PermanentError(`a response exceeds the limit of ${STEP_LIMITS.schemaBytes} bytes`);
    }
    parts.push(part);
  }
  return { status: response.status, json: tryParseJson(Buffer.concat(parts).toString()) };
}
