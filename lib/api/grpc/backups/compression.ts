import { Readable, type Transform } from "node:stream";
import { createGunzip, createGzip, createZstdCompress, createZstdDecompress } from "node:zlib";
import { ConveyorError } from "../../../base/mod.ts";
import { parseEnum, RequestErrors } from "../rpc/validation.ts";
import type { CompressionType } from "../../../../proto/gen/conveyor_etl/backup/CompressionType.ts";

type Encoder = (chunks: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>;

const ENCODERS: ReadonlyMap<string, Encoder> = new Map<string, Encoder>([
  ["COMPRESSION_NONE", (chunks) => chunks],
  ["COMPRESSION_GZIP", (chunks) => pipe(chunks, createGzip())],
  ["COMPRESSION_ZSTD", (chunks) => pipe(chunks, createZstdCompress())],
]);

/** The first bytes of compressed data. */
const DECOMPRESSORS: readonly [magic: readonly number[], create: () => Transform][] = [
  [[0x1f, 0x8b], createGunzip],
  [[0x28, 0xb5, 0x2f, 0xfd], createZstdDecompress],
];

/** Throws `invalid_argument` for an unknown type. */
export function encoderOf(type: CompressionType): Encoder {
  const errors = new RequestErrors();
  const encoder = parseEnum(errors, "compression", ENCODERS, type);
  errors.throwIfAny();
  return encoder!;
}

/** Detects the compression. Throws ConveyorError `data_loss` if the data is damaged. */
export async function* decompress(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const iterator = chunks[Symbol.asyncIterator]();
  const first = await iterator.next();
  if (first.done) return;
  const all = prepend(first.value, iterator);
  const create = DECOMPRESSORS.find(([magic]) => magic.every((byte, i) => first.value[i] === byte))
    ?.[1];
  if (create === undefined) return yield* all;
  yield* pipe(all, create());
}

async function* prepend(
  first: Uint8Array,
  rest: AsyncIterator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield first;
  for (let next = await rest.next(); !next.done; next = await rest.next()) yield next.value;
}

async function* pipe(
  chunks: AsyncIterable<Uint8Array>,
  transform: Transform,
): AsyncGenerator<Uint8Array> {
  const source = Readable.from(chunks, { objectMode: false });
  source.on("error", (error) => transform.destroy(error));
  try {
    yield* source.pipe(transform);
  } catch (error) {
    if (error instanceof ConveyorError) throw error;
    throw new ConveyorError("data_loss", `the compressed data is damaged: ${error}`);
  } finally {
    source.destroy();
  }
}
