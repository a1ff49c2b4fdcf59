/**
 * protobuf: reads and writes protobuf's wire format field by field, without generated types.
 *
 * In:  encoded messages; field numbers and values.
 * Out: values, views of nested messages; encoded messages, byte for byte as other encoders write them.
 * Never: knows a schema, or copies bytes that a view can show.
 *
 * It serves the hot paths, where objects for every message would cost more than the work itself. All
 * other code uses the generated types and protobufjs.
 */
export { MergedMessage } from "./merged_message.ts";
export { decodeString, ProtobufReader } from "./reader.ts";
export { delimitedSize, tagOf, WIRE_TYPE, writeVarint } from "./wire_format.ts";
export { ProtobufWriter } from "./writer.ts";
