/** A transform and a sink that do not decode records, and so leave the CPU to the node. */
import { PATHS } from "../../../lib/engine/wire/service_messages.ts";
import {
  ProtobufReader,
  ProtobufWriter,
  tagOf,
  WIRE_TYPE,
} from "../../../lib/base/protobuf/mod.ts";
import { UserService } from "../../../tests/support/user_services.ts";

const SUCCESS = 1;

/** Sets the type of each record. */
export function startRawTransform(): Promise<UserService> {
  return UserService.raw(PATHS.processBatch, (request) => {
    const response = new ProtobufWriter(Math.ceil(request.length * 1.5));
    for (const record of fieldsOf(request, 2).flatMap((batch) => fieldsOf(batch, 2))) {
      response.message(2, () => {
        for (const id of fieldsOf(record, 1)) response.bytes(1, id);
        response.number(2, SUCCESS);
        response.message(3, () => {
          response.append(record);
          response.string(2, "bench");
        });
      });
    }
    return response.finish();
  });
}

export function startRawSink(): Promise<UserService> {
  return UserService.raw(PATHS.writeBatch, () => {
    const response = new ProtobufWriter();
    response.number(2, SUCCESS);
    return response.finish();
  });
}

function fieldsOf(message: Uint8Array, field: number): Uint8Array[] {
  const reader = new ProtobufReader(message);
  const values: Uint8Array[] = [];
  while (reader.find(tagOf(field, WIRE_TYPE.bytes))) values.push(reader.delimited());
  return values;
}
