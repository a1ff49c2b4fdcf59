/** Sends POST requests on plain sockets, since `fetch` would take as much CPU as the server. */
import { Buffer } from "node:buffer";

/** `key` is its `Idempotency-Key`. */
export type Post = { readonly body: string; readonly key: string | undefined };

/** Each sender has one connection, and one request at a time. Throws at any status but 200. */
export async function sendPosts(
  url: URL,
  senderCount: number,
  posts: IterableIterator<Post>,
): Promise<void> {
  await Promise.all(Array.from({ length: senderCount }, async () => {
    using connection = await Deno.connect({ hostname: url.hostname, port: Number(url.port) });
    const buffer = Buffer.alloc(4_096);
    for (const post of posts) {
      const bytes = encodeRequest(url, post);
      for (let at = 0; at < bytes.length;) at += await connection.write(bytes.subarray(at));
      const response = await readResponse(connection, buffer);
      if (!response.startsWith("HTTP/1.1 200")) throw new Error(`a post has failed:\n${response}`);
    }
  }));
}

function encodeRequest({ host, pathname }: URL, { body, key }: Post): Uint8Array {
  const head = [
    `POST ${pathname} HTTP/1.1`,
    `host: ${host}`,
    "content-type: application/json",
    `content-length: ${Buffer.byteLength(body)}`,
    ...key === undefined ? [] : [`idempotency-key: ${key}`],
  ];
  return Buffer.from(`${head.join("\r\n")}\r\n\r\n${body}`);
}

async function readResponse(connection: Deno.Conn, buffer: Buffer): Promise<string> {
  for (let text = "";;) {
    const length = await connection.read(buffer);
    if (length === null) throw new Error(`the server has closed the connection:\n${text}`);
    text += buffer.toString("latin1", 0, length);
    const headEnd = text.indexOf("\r\n\r\n");
    const bodyBytes = Number(/^content-length: (\d+)/im.exec(text)?.[1] ?? 0);
    if (headEnd >= 0 && text.length >= headEnd + 4 + bodyBytes) return text;
  }
}
