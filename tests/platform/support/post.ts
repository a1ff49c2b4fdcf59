/** One attempt of an HTTP request. `fetch` would repeat some requests by itself. */
import http from "node:http";
import https from "node:https";

const TIMEOUT_MS = 30_000;

export type Endpoint = {
  /** Scheme, host and port. */
  readonly origin: string;
  readonly ca?: string;
  readonly token?: string;
  readonly localAddress?: string;
};

export type Outcome = `${number}` | "timeout" | "new connection failed" | "open connection failed";
export type Answer = {
  readonly outcome: Outcome;
  readonly text: string;
  /** Whether the connection has carried an earlier request. */
  readonly isReused: boolean;
};

/** A client with one connection at a time. */
export class Poster implements Disposable {
  readonly #protocol: typeof http | typeof https;
  readonly #agent: http.Agent;

  constructor(private readonly endpoint: Endpoint, keepAlive: boolean) {
    this.#protocol = endpoint.origin.startsWith("https:") ? https : http;
    this.#agent = new this.#protocol.Agent({ keepAlive, maxSockets: 1 });
  }

  post(path: string, body: string | Uint8Array): Promise<Answer> {
    const { origin, token, ...connection } = this.endpoint;
    const options = {
      ...connection,
      method: "POST",
      agent: this.#agent,
      headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
      signal: AbortSignal.timeout(TIMEOUT_MS),
    };
    return new Promise((resolve) => {
      const answer = (outcome: Outcome, text: string): void =>
        resolve({ outcome, text, isReused: request.reusedSocket });
      const fail = ({ message }: Error): void => {
        if (options.signal.aborted) return answer("timeout", message);
        answer(`${request.reusedSocket ? "open" : "new"} connection failed`, message);
      };
      const request = this.#protocol.request(origin + path, options, (response) => {
        let text = "";
        response.on("data", (chunk) => text += chunk).on("error", fail);
        response.on("end", () => answer(`${response.statusCode ?? 0}`, text));
      });
      request.on("error", fail).end(body);
    });
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }
}
