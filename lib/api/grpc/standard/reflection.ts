/** Server reflection v1 and v1alpha, implemented by @grpc/reflection. */
import type { Buffer } from "node:buffer";
import type {
  handleBidiStreamingCall,
  ServerDuplexStream,
  ServiceDefinition,
  UntypedServiceImplementation,
} from "@grpc/grpc-js";
import type { MessageTypeDefinition } from "@grpc/proto-loader";
import { ReflectionService } from "@grpc/reflection";
import { linkFiles } from "./descriptors.ts";
import type { LibraryServiceAdapter } from "./library_service_adapter.ts";

type TypeDefinition = MessageTypeDefinition<object, object>;

/**
 * Adds reflection of `services` and of itself. Descriptors are built on the first request: that
 * takes a fifth of the startup time, and most nodes never get one.
 */
export function addReflection(
  adapter: LibraryServiceAdapter,
  services: readonly ServiceDefinition[],
): void {
  const definitions = [...implementationsOf(new ReflectionService({})).keys()];
  let built: Implementations | undefined;
  const implementation = (name: string) => {
    built ??= implementationsOf(reflectionOf([...services, ...definitions]));
    const found = [...built].find(([definition]) => serviceName(definition) === name);
    if (found === undefined) throw new Error(`@grpc/reflection does not implement ${name}`);
    return found[1];
  };
  for (const definition of definitions) {
    const info = (call: ServerDuplexStream<Buffer, Buffer>) => {
      const handler = implementation(serviceName(definition))["ServerReflectionInfo"];
      (handler as handleBidiStreamingCall<Buffer, Buffer>)(call);
    };
    adapter.addService(definition, { ServerReflectionInfo: info });
  }
}

type Implementations = ReadonlyMap<ServiceDefinition, UntypedServiceImplementation>;

/** One service per protocol version. */
function implementationsOf(reflection: ReflectionService): Implementations {
  const found = new Map<ServiceDefinition, UntypedServiceImplementation>();
  reflection.addToServer({
    addService: (service: ServiceDefinition, implementation: UntypedServiceImplementation) =>
      void found.set(service, implementation),
  });
  return found;
}

function reflectionOf(services: readonly ServiceDefinition[]): ReflectionService {
  const types = services.flatMap(typesOf);
  const fileDescriptorProtos = linkFiles(
    new Set(types.flatMap((type) => type.fileDescriptorProtos)),
  );
  // @grpc/reflection reads only the file descriptors, and takes them from a package's first type.
  const files = types.slice(0, 1).map((type) => ["", { ...type, fileDescriptorProtos }] as const);
  return new ReflectionService(Object.fromEntries(files), { services: services.map(serviceName) });
}

/** `package.Service` */
export function serviceName(service: ServiceDefinition): string {
  const [method] = Object.values(service);
  return method?.path.split("/")[1] ?? "";
}

/** The request types of a service; proto-loader attaches file descriptors to them. */
function typesOf(service: ServiceDefinition): TypeDefinition[] {
  return Object.values(service).flatMap((method) =>
    isDescribed(method) ? [method.requestType] : []
  );
}

function isDescribed(method: object): method is { readonly requestType: TypeDefinition } {
  return "requestType" in method;
}
