/** The latest service events in a snapshot. They are not part of the state: watches resume from them. */
import { lowerBound, type Revision } from "../../../base/mod.ts";
import { packed } from "../encoding/codec.ts";
import {
  DecodeError,
  type FieldReader,
  type Packed,
  packEnum,
  packInteger,
  packIntegers,
  packList,
  packString,
} from "../encoding/record_codec.ts";
import type { ServiceEvent, ServiceEventKind } from "../event.ts";
import { STORED_SERVICE } from "../services/codec.ts";
import type { GroupPartitions, Service } from "../services/service.ts";

/** All events after a revision, the oldest first. */
export type EventHistory = {
  readonly afterRevision: Revision;
  readonly events: readonly ServiceEvent[];
};

/** Stored by index: append only. */
const EVENT_KINDS: readonly ServiceEventKind[] = [
  "added",
  "modified",
  "removed",
  "health_changed",
  "partitions_assigned",
  "partitions_revoked",
];

/** How a service of an event is stored. Most are references, because the snapshot has them already. */
const NO_SERVICE = 0;
/** The current record in the state, by id. */
const CURRENT = 1;
/** The `service` of the last event with this id. */
const LAST_EVENT = 2;
/** The whole record. */
const INLINE = 3;
/** For `previous`: the event's `service`. */
const SAME = 4;

/** `services` are those of the state, in code-unit order of the ids. */
export function* packEvents(
  { events }: EventHistory,
  services: readonly Service[],
): Generator<readonly Packed[]> {
  const lastServices = new Map<string, Service>();
  for (const { kind, service, previous, revision } of events) {
    const referenceTo = (record: Service) => {
      if (findService(services, record.serviceId) === record) return CURRENT;
      return lastServices.get(record.serviceId) === record ? LAST_EVENT : INLINE;
    };
    const previousReference = previous === undefined
      ? NO_SERVICE
      : previous === service
      ? SAME
      : referenceTo(previous);
    yield [
      packEnum(EVENT_KINDS, kind),
      packInteger(revision),
      ...packReference(referenceTo(service), service),
      ...packReference(previousReference, previous ?? service),
    ];
    lastServices.set(service.serviceId, service);
  }
}

/** Reads the events in order, after all services are restored. */
export class EventHistoryReader {
  readonly events: ServiceEvent[] = [];
  readonly #lastServices = new Map<string, Service>();
  #lastRevision: Revision;

  constructor(
    readonly afterRevision: Revision,
    private readonly getCurrent: (serviceId: string) => Service | undefined,
  ) {
    this.#lastRevision = afterRevision;
  }

  read(fields: FieldReader): void {
    const kind = fields.enum(EVENT_KINDS);
    const revision = fields.integer();
    if (revision <= this.#lastRevision) throw new DecodeError("events are not sorted");
    this.#lastRevision = revision;
    const service = this.#readReference(fields, undefined);
    if (service === undefined) throw new DecodeError("an event has no service");
    const previous = this.#readReference(fields, service);
    this.events.push({ kind, service, previous, revision });
    this.#lastServices.set(service.serviceId, service);
  }

  #readReference(fields: FieldReader, same: Service | undefined): Service | undefined {
    const reference = fields.integer();
    switch (reference) {
      case NO_SERVICE:
        fields.optionalRecord();
        return undefined;
      case CURRENT:
        return checkFound(this.getCurrent(fields.string()));
      case LAST_EVENT:
        return checkFound(this.#lastServices.get(fields.string()));
      case INLINE:
        return readInlineService(fields.record());
      case SAME:
        fields.optionalRecord();
        return checkFound(same);
      default:
        throw new DecodeError(`an event has a service reference of unknown type ${reference}`);
    }
  }
}

function packReference(reference: number, service: Service): readonly Packed[] {
  switch (reference) {
    case NO_SERVICE:
    case SAME:
      return [reference, null];
    case INLINE:
      return [reference, [...packed(STORED_SERVICE, service), packOwnedPartitions(service)]];
    default:
      return [reference, packString(service.serviceId)];
  }
}

function packOwnedPartitions({ ownedPartitions }: Service): Packed {
  return packList(
    ownedPartitions.map(({ groupId, partitions }) => [
      packString(groupId),
      packIntegers(partitions),
    ]),
  );
}

function readInlineService(fields: FieldReader): Service {
  const service = STORED_SERVICE.read(fields);
  const ownedPartitions: GroupPartitions[] = [];
  for (const list = fields.record(); list.hasMore;) {
    const owned = list.record();
    ownedPartitions.push({ groupId: owned.string(), partitions: owned.integers() });
    owned.expectEnd();
  }
  fields.expectEnd();
  return ownedPartitions.length === 0 ? service : service.with({ ownedPartitions });
}

function checkFound(service: Service | undefined): Service {
  if (service === undefined) throw new DecodeError("an event refers to an unknown service");
  return service;
}

/** Binary search by id. */
function findService(services: readonly Service[], serviceId: string): Service | undefined {
  const found = services[lowerBound(0, services.length, (i) => services[i]!.serviceId < serviceId)];
  return found?.serviceId === serviceId ? found : undefined;
}

/** The memory that an event keeps from being freed: mainly the record that it replaced. */
export function estimateEventBytes({ service }: ServiceEvent): number {
  return service.memoryBytes;
}
