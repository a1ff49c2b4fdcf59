/** The gRPC methods of a node, read from proto/*.proto. */
import { resolve } from "../../../base/paths/mod.ts";
import protobuf from "protobufjs";
import { PROTO_FILES } from "../../../api/grpc/rpc/protos.ts";
import { HEALTH_PROTO } from "../../../api/grpc/standard/health_proto.ts";
import { METHOD_PERMISSIONS } from "../../../api/table/mod.ts";
import { closestMatch, didYouMean, formatColumns } from "../../../base/config/mod.ts";
import { PROTO_DIR } from "../../../base/mod.ts";
import { commandLine } from "../command_line.ts";
import { UsageError } from "../errors.ts";

export type Method = {
  /** `Service/Method`. */
  readonly name: string;
  /** `/package.Service/Method`. */
  readonly path: string;
  /** The first sentence of its comment. */
  readonly summary: string;
  /** False for a method that sidecars or services implement. */
  readonly isServed: boolean;
  readonly request: protobuf.Type;
  readonly response: protobuf.Type;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
};

/** All methods, in the order of the files. */
export function loadMethods(): Method[] {
  const root = new protobuf.Root();
  root.resolvePath = (_origin, target) => resolve(PROTO_DIR, target);
  root.loadSync([...PROTO_FILES, HEALTH_PROTO], { keepCase: true, alternateCommentMode: true });
  root.resolveAll();
  const packages = PROTO_FILES.map((file) => `conveyor_etl.${file.replace(".proto", "")}`);
  return [...packages, "grpc.health.v1"].flatMap((name) => {
    const found = root.lookup(name);
    const items = found instanceof protobuf.Namespace ? found.nestedArray : [];
    return items.flatMap((item) => item instanceof protobuf.Service ? methodsOf(item) : []);
  });
}

function methodsOf(service: protobuf.Service): Method[] {
  const fullName = service.fullName.slice(1);
  return service.methodsArray.map((method) => ({
    name: `${service.name}/${method.name}`,
    path: `/${fullName}/${method.name}`,
    summary: method.comment?.replaceAll("\n", " ").split(/\.(?: |$)/)[0] ?? "",
    isServed: fullName in METHOD_PERMISSIONS,
    request: service.lookupType(method.requestType),
    response: service.lookupType(method.responseType),
    requestStream: method.requestStream === true,
    responseStream: method.responseStream === true,
  }));
}

export function formatMethods(methods: readonly Method[]): string {
  return formatColumns(methods.map(({ name, summary }) => [name, summary]));
}

/**
 * Finds a method by `package.Service/Method`, `Service/Method` or `Method`, ignoring case. A dot can
 * replace the slash. Throws UsageError.
 */
export function findMethod(methods: readonly Method[], name: string): Method {
  const withDots = (text: string) => text.replaceAll("/", ".").toLowerCase();
  const suffix = `.${withDots(name.replace(/^\//, ""))}`;
  const matches = methods.filter(({ path }) => withDots(path).endsWith(suffix));
  const served = matches.filter(({ isServed }) => isServed);
  const [found, ...others] = served.length > 0 ? served : matches;
  if (found === undefined) {
    throw new UsageError(
      `${name}: unknown method${didYouMean(suggestMethod(methods, name))}\n` +
        `See "${commandLine("call")}" for all methods.`,
    );
  }
  if (others.length === 0) return found;
  throw new UsageError(`${name}: ambiguous; use one of:\n${formatMethods([found, ...others])}`);
}

function suggestMethod(methods: readonly Method[], name: string): string | undefined {
  const lastPart = (text: string) => text.split(/[./]/).at(-1) ?? "";
  const names = methods.filter(({ isServed }) => isServed).map((method) => method.name);
  const match = closestMatch(lastPart(name), names.map(lastPart));
  return match && names.filter((one) => lastPart(one) === match).join(" or ");
}
