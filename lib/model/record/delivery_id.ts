/** What a sink with `exactlyOnce` knows a record by, whatever the steps have made of it. */
import { ProtobufReader, ProtobufWriter, tagOf, WIRE_TYPE } from "../../base/protobuf/mod.ts";

/** A range of numbers, each of which belongs to one source record. */
export type Numbering = {
  /** That of the internal source, for records without numbers. */
  readonly sourceId: string;
  readonly partition: number;
  /** The file of a source whose numbers depend on it; otherwise empty. */
  readonly input: string;
  /** Changes when the offset is reset or deleted. */
  readonly generation: number;
};

export type DeliveryId = {
  readonly numbering: Numbering;
  readonly number: bigint;
  /**
   * Which output of the source record: `/2` for each split, `>1` for each branch that meets another. A built-in
   * split adds `=VERSION.DIGEST`: `Delivery.splitVersion`, and a digest of the item.
   */
  readonly part: string;
};

/** The node that delivers a partition. */
export interface Owner {
  readonly epoch: number;
  readonly committedOffset: bigint;
  /** Changes whenever records can have passed the steps before. */
  readonly attempt: string;
}

/** The source records of a batch. */
export type Delivery = {
  readonly idAt: (index: number) => DeliveryId;
  /** Changes with an edit that can give the parts of a record other indexes. */
  readonly splitVersion?: string | undefined;
  /** Undefined for replays, which no offset passes. */
  readonly owner: Owner | undefined;
};

/** Of `common.Record`, in dead letters only. */
const FIELD = 1_000;

/** The encoded record, with an id that its replay keeps. */
export function withDeliveryId(record: Uint8Array, id: DeliveryId): Uint8Array {
  const writer = new ProtobufWriter(record.length + 128);
  writer.append(record);
  writer.string(FIELD, formatDeliveryId(id));
  return writer.finish();
}

/** The last id that `withDeliveryId` has added. */
export function findDeliveryId(record: Uint8Array): DeliveryId | undefined {
  const reader = new ProtobufReader(record);
  let found: Uint8Array | undefined;
  while (reader.find(tagOf(FIELD, WIRE_TYPE.bytes))) found = reader.delimited();
  return found && parseDeliveryId(new TextDecoder().decode(found));
}

export function formatDeliveryId(id: DeliveryId): string {
  const { numbering: { sourceId, partition, input, generation }, number, part } = id;
  return JSON.stringify([sourceId, partition, input, generation, `${number}`, part]);
}

export function parseDeliveryId(text: string): DeliveryId | undefined {
  try {
    const [sourceId, partition, input, generation, number, part] = JSON.parse(text);
    if (typeof sourceId !== "string" || !/^[^,]*$/.test(part)) return undefined;
    return { numbering: { sourceId, partition, input, generation }, number: BigInt(number), part };
  } catch {
    // A client has used the field.
    return undefined;
  }
}
