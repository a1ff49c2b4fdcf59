import type { Config } from "../options/written.ts";

/** Clients send records to the source. It runs on all nodes, not only on the owner of a partition. */
export type PushSource = {
  traits: {
    /** Returns the source's path on the HTTP port; undefined if the path is a reference. A source with its own port has none. */
    readonly path?: (config: Config, pipelineId: string) => string | undefined;
    /**
     * Its senders cannot repeat, so it may push what it has received after its signal is aborted. A full or disabled
     * pipeline takes those records too. The source must limit that time.
     */
    readonly drains?: true;
  };
  context: {
    readonly http: HttpRoutes;
    /** The addresses on which a source may open its own port, as `Address.hostPort`; by default none. */
    readonly listenAddresses?: readonly string[];
  };
};

/** Paths on the node's HTTP port. */
export interface HttpRoutes {
  /**
   * Passes POST requests for `path` to `handler` until the returned function is called. With `sourceId`, a node that
   * authenticates clients requires the role `source` for that id. Without it, the handler must authenticate them.
   * `onRefusal` gets the requests that do not reach the handler.
   */
  add(
    path: string,
    handler: HttpHandler,
    sourceId?: string,
    onRefusal?: (status: number, reason: string) => void,
  ): () => void;
}

export type HttpHandler = (request: HttpRequest) => Promise<HttpResponse>;

export type HttpRequest = {
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** The part of the URL after the `?`. */
  readonly query?: string;
  readonly body: AsyncIterable<Uint8Array>;
  /** Reserves memory until the response, as `Admission.reserve` does. Throws `out_of_range` if it can never fit. */
  readonly reserve?: (bytes: number, laterBytes?: number) => void;
  /** The signal is aborted when the client closes the connection. */
  readonly signal?: AbortSignal;
};

export type HttpResponse = {
  readonly status: number;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
};
