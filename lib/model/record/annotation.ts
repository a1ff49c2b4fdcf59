/**
 * What a node knows of a record beyond `common.Record`. It is the first field of the stored record, so copies,
 * hand-overs and replays carry it without knowing it. Steps, services and clients never see that field.
 */
import { Buffer } from "node:buffer";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { ProtobufReader, ProtobufWriter, tagOf, WIRE_TYPE } from "../../base/protobuf/mod.ts";
import { cachedByShape, fromStoredShape, type Shape, toStoredShape } from "./shape.ts";

export type Annotation = {
  readonly shape?: Shape | undefined;
  /** Where a built-in source continues after this record. Only the last of a batch has one. */
  readonly position?: Uint8Array | undefined;
  /** As in `SourceRecord`. `hasTransactionMark` reads it. */
  readonly isWithinTransaction?: boolean;
};

export const ANNOTATION_FIELD = 1_001;
const TAG = tagOf(ANNOTATION_FIELD, WIRE_TYPE.bytes);
const SHAPE_FIELD = 1;
const POSITION_FIELD = 2;
/** It comes first, so that it is found without decoding. */
const TRANSACTION_FIELD = 3;
/** Sinks cache by the identity of a shape, so equal ones are decoded once. */
const CACHED_SHAPES = 1_000;

const decodedShapes = new Map<string, Shape>();
const encodeShape = cachedByShape((shape) =>
  Uint8Array.from(deflateRawSync(JSON.stringify(toStoredShape(shape))))
);

/** Whether the record that starts `at` this index has an annotation. */
export function isAnnotated(bytes: Uint8Array, at = 0): boolean {
  return bytes[at] === (TAG & 0x7f | 0x80) && bytes[at + 1] === TAG >>> 7;
}

/** Whether the record that starts `at` this index is annotated with `isWithinTransaction`. */
export function hasTransactionMark(bytes: Uint8Array, at: number): boolean {
  if (!isAnnotated(bytes, at) || bytes[at + 2] === 0) return false;
  let lengthEnd = at + 2;
  while ((bytes[lengthEnd] ?? 0) >= 0x80) lengthEnd++;
  return bytes[lengthEnd + 1] === tagOf(TRANSACTION_FIELD, WIRE_TYPE.varint);
}

/** The fields of the record have to follow. */
export function writeAnnotation(writer: ProtobufWriter, annotation: Annotation): void {
  const { shape, position, isWithinTransaction } = annotation;
  const start = writer.begin(ANNOTATION_FIELD);
  if (isWithinTransaction) writer.number(TRANSACTION_FIELD, 1);
  if (shape !== undefined) writer.bytes(SHAPE_FIELD, encodeShape(shape));
  if (position !== undefined) writer.message(POSITION_FIELD, () => writer.append(position));
  writer.end(start);
}

/** A record from outside that starts with the same field gets an empty annotation, so it cannot forge one. */
export function withShape(record: Uint8Array, shape: Shape | undefined): Uint8Array {
  if (shape === undefined && !isAnnotated(record)) return record;
  const writer = new ProtobufWriter(record.length + 512);
  writeAnnotation(writer, { shape });
  writer.append(record);
  return writer.finish();
}

export function splitAnnotation(stored: Uint8Array): Annotation & { readonly record: Uint8Array } {
  if (!isAnnotated(stored)) return { record: stored };
  const reader = new ProtobufReader(stored);
  let shape: Shape | undefined;
  let position: Uint8Array | undefined;
  reader.tag();
  reader.enter();
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(SHAPE_FIELD, WIRE_TYPE.bytes)) shape = decodeShape(reader.delimited());
    else if (tag === tagOf(POSITION_FIELD, WIRE_TYPE.bytes)) position = reader.delimited();
    else reader.skip(tag);
  }
  return { record: stored.subarray(reader.offset), shape, position };
}

function decodeShape(bytes: Uint8Array): Shape {
  const key = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
  const known = decodedShapes.get(key);
  if (known !== undefined) return known;
  const shape = fromStoredShape(JSON.parse(inflateRawSync(bytes).toString()));
  if (decodedShapes.size >= CACHED_SHAPES) decodedShapes.clear();
  decodedShapes.set(key, shape);
  return shape;
}
