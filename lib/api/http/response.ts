export type HttpResponse = {
  readonly status: number;
  readonly type: string;
  readonly body: string | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
};

export const PLAIN_TEXT = "text/plain; charset=utf-8";

export function json(status: number, value: unknown): HttpResponse {
  return { status, type: "application/json", body: `${JSON.stringify(value)}\n` };
}
