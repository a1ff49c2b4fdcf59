/** The image of a program that writes a known log, at 50 lines and 200 KB per second. */
import { Buffer } from "node:buffer";
import { sh } from "../support/shell.ts";

export const WRITER_IMAGE = "localhost/writer:1";

const LONG_LINE_BYTES = 100_000;

export type Line = { readonly stream: string; readonly message: string };

export async function buildWriterImage(): Promise<void> {
  const script = `gcc -static -o writer ${import.meta.dirname}/writer.c
    tar -c writer | docker import -c 'ENTRYPOINT ["/writer"]' -c 'USER 1000' - ${WRITER_IMAGE}`;
  await sh(script, { cwd: await Deno.makeTempDir() });
}

/** Returns the log of a writer that has ended after `count` lines. */
export function listWrittenLines(fill: string, count: number): Line[] {
  const long = fill.repeat(Math.ceil(LONG_LINE_BYTES / Buffer.byteLength(fill)));
  const lines = Array.from({ length: count }, (_, i) => i + 1).map((number) => ({
    stream: number % 2 === 1 ? "stdout" : "stderr",
    message: `${number} "é"\t\\ ${number % 50 >= 48 ? long : ""}`,
  }));
  return [...lines, { stream: "stdout", message: `end ${count}` }];
}
