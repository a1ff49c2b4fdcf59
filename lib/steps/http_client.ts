import { bypassesProxy, explainTlsFailure, readFetchClient } from "../base/credentials/mod.ts";
import type { VerifyingAgent } from "../base/https/mod.ts";
import { messageOf, throwFetchCause } from "../base/mod.ts";
import { PermanentError, StepUnavailableError } from "./step.ts";
import {
  forOtherOrigins,
  httpsFieldsOf,
  type TlsOption,
  type TlsOptions,
  tlsSettingNames,
  toClientTls,
  toTlsError,
} from "./tls_option.ts";

export type HttpClientOptions = {
  /** `tls` is for the origin of this URL. */
  readonly url: string;
  readonly tls?: TlsOption | undefined;
  /** The path of the option, for messages; by default `tls`. */
  readonly tlsPath?: string;
  /** Whether `tls.ca` adds to the default authorities. */
  readonly keepsDefaults?: boolean;
};

/** Loaded when it is needed: a node without such a request saves the memory. */
let https: typeof import("../base/https/mod.ts") | undefined;

/** Sends the requests of a step: with its option `tls` by an agent, else by `fetch`, which is faster. It follows no redirect. */
export class HttpClient {
  readonly #options: HttpClientOptions;
  readonly #origin: string;
  readonly #path: string;
  readonly #tls: TlsOptions | undefined;
  readonly #agents: { own?: VerifyingAgent; other?: VerifyingAgent } = {};
  #fetchClient: Deno.HttpClient | undefined;

  constructor(options: HttpClientOptions) {
    this.#options = options;
    this.#origin = new URL(options.url).origin;
    this.#path = options.tlsPath ?? "tls";
    this.#tls = httpsFieldsOf(options.tls, this.#path, options.url);
  }

  /** Throws StepUnavailableError if TLS fails, and else as `fetch` does. */
  async fetch(url: URL, init: RequestInit): Promise<Response> {
    if (!this.#options.tls) return await this.#sendByFetch(url, init);
    if (url.protocol === "http:") {
      throw new PermanentError(
        `${this.#origin} leads to ${url.origin}, but ${this.#path} requires TLS; ` +
          `correct the server's links, or remove ${this.#path}`,
      );
    }
    return await this.#sendByAgent(url, init);
  }

  async #sendByFetch(url: URL, init: RequestInit): Promise<Response> {
    const client = url.protocol === "https:" && { client: this.#fetchClient ??= readFetchClient() };
    try {
      return await fetch(url.href, { ...init, ...client, redirect: "manual" }).catch(
        throwFetchCause,
      );
    } catch (error) {
      if (url.protocol !== "https:") throw error;
      // The next attempt reads the authorities again, since the remedy can be a new file.
      this.#fetchClient = undefined;
      throw this.#explain(error, url) ?? error;
    }
  }

  async #sendByAgent(url: URL, init: RequestInit): Promise<Response> {
    const isOwn = url.origin === this.#origin;
    const { ConnectError, sendRequest, VerifyingAgent } = https ??= await import(
      "../base/https/mod.ts"
    );
    const createAgent = (): VerifyingAgent => {
      const { keepsDefaults } = this.#options;
      const own = { ...toClientTls(this.#tls ?? {}, this.#path), keepsDefaults };
      const tls = isOwn ? own : forOtherOrigins(own);
      return new VerifyingAgent({ tlsFor: () => tls, usesProxy: true, keepAlive: true });
    };
    const agent = this.#agents[isOwn ? "own" : "other"] ??= createAgent();
    try {
      return await sendRequest(url, init, agent);
    } catch (error) {
      const failure = this.#explain(error, url);
      if (failure !== undefined || !(error instanceof ConnectError)) throw failure ?? error;
      throw new StepUnavailableError(
        `${describeNoConnection(url)}: ${error.message}`,
        [],
        url.origin,
      );
    }
  }

  #explain(error: unknown, { host, origin }: URL): StepUnavailableError | undefined {
    const failure = explainTlsFailure(messageOf(error), host, tlsSettingNames(this.#path));
    if (failure === undefined) return undefined;
    const note = origin === this.#origin
      ? ""
      : `; only ${this.#path}.ca applies to another origin than ${this.#origin}`;
    // `fetch` refuses some certificates that the agent accepts, such as one that is marked as a CA.
    const hint = this.#options.tls || failure.distrust === undefined
      ? ""
      : `; if curl accepts it, set ${this.#path} to true`;
    return toTlsError(failure, failure.message + hint + note);
  }
}

/** Names the proxy if one applies, since the failure can be its own. Leaves out the login in the proxy's URL. */
export function describeNoConnection(
  { protocol, host, hostname, port }: URL,
  env: Readonly<Record<string, string>> = Deno.env.toObject(),
): string {
  const isSecure = protocol === "https:";
  const variable = [isSecure ? "HTTPS_PROXY" : "HTTP_PROXY", "ALL_PROXY"]
    .flatMap((name) => [name, name.toLowerCase()]).find((name) => env[name]);
  const isBypassed = bypassesProxy(hostname, Number(port || (isSecure ? 443 : 80)), env);
  if (variable === undefined || isBypassed) return `${host} does not answer`;
  const address = env[variable]?.replace(/^.*@|^\w+:\/\//, "").replace(/\/$/, "");
  return `the proxy ${address} (${variable}) gives no connection to ${host}`;
}
