export type Location = {
  readonly file: string;
  /** Starts at 1; 0 for the whole file. */
  readonly line: number;
};

export type ManifestError = Location & {
  /** For example `spec.dlq.maxRetries`; "" for an error of a whole document. */
  readonly path: string;
  readonly message: string;
  /** A step was not found, but a server may have it. */
  readonly isUnknownStep?: true;
};

export function formatLocation({ file, line }: Location): string {
  return line === 0 ? file : `${file}:${line}`;
}

/** For example `orders.yaml:12: spec.sink: is missing`. */
export function formatManifestError({ path, message, ...location }: ManifestError): string {
  return [formatLocation(location), path, message].filter((part) => part !== "").join(": ");
}
