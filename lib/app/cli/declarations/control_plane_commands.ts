/** The commands of `COMMANDS` that read and call the control plane. */
import { formatColumns } from "../../../base/config/mod.ts";
import type { CliCommand } from "../command.ts";
import { subcommandsOf } from "../operation_commands.ts";

const DESCRIPTIONS: Readonly<Record<string, string>> = {
  pipelines: "stages, records, lag and worst problem of each pipeline",
  problems: "problems of all nodes and pipelines, with their remedies",
  services: "registered services with endpoint, health and partitions",
  sidecars: "sidecars with their services and assigned pipelines",
  groups: "consumer groups with the partitions of each member",
  offsets: "committed offsets of each source and partition",
  ...Object.fromEntries(
    subcommandsOf("get").map(({ words, description }) => [words[1], description]),
  ),
  cluster: "nodes of the cluster",
  audit: "latest changes and refused calls of all nodes",
};

export const RESOURCES: readonly string[] = Object.keys(DESCRIPTIONS);

export const GET: CliCommand = {
  name: "get",
  summary: "List resources",
  description: `Resources:
${formatColumns(Object.entries(DESCRIPTIONS))}

What NAME matches:
  pipelines, sidecars, groups  the id
  jobs, runs                   the id of a job
  problems                     the id of a pipeline or a job, or a code
  services                     the id or the name
  offsets                      the id of a source, a pipeline or a consumer group
  checkpoints                  the id of a service or a pipeline
  watermarks                   the id of a source or a pipeline
  audit                        the client

groups and offsets also list the offsets of consumer groups.`,
  arguments: [
    { name: "RESOURCE", isRequired: true, choices: RESOURCES },
    { name: "NAME", isRequired: false, isRepeated: true },
  ],
  flags: ["watch", "save", "output", "server"],
  flagHelp: { watch: "Print each change of services or sidecars; resumes on the next --server" },
  examples: [
    ["List all pipelines", "get pipelines"],
    ["Show the history of a job", "get runs payments"],
    ["Show what is wrong", "get problems"],
    ["List the instances of a service", "get services mask"],
    ["Follow them, on any of three nodes", "get services mask --watch -s a:50051,b:50051,c:50051"],
    ["Show the committed offsets of a source, or of a pipeline", "get offsets orders"],
    ["Save the data of a checkpoint", "get checkpoints mask-1 --save state.bin"],
    ["Print the endpoints of all services", "get services -o json | jq '.services[].endpoint'"],
    ["Show who has changed what", "get audit"],
  ],
  load: () => import("../commands/get.ts"),
};

export const CALL: CliCommand = {
  name: "call",
  summary: "Call a gRPC method, and print the response as JSON",
  description:
    `METHOD is Method, Service/Method or package.Service/Method. Without it, all methods are listed.

JSON is the request, {} by default. @FILE reads it from a file, and - from standard input. A method with a request stream takes several: as arguments, or one per line of standard input. A response stream is printed one message per line.

Fields have the names of the .proto files. Bytes are base64. In a request, a time can be "2026-01-31T12:00:00Z", and a duration "1.5s".`,
  arguments: [
    { name: "METHOD", isRequired: false },
    { name: "JSON", isRequired: false, isRepeated: true },
  ],
  flags: ["example", "metadata", "timeout", "server"],
  flagHelp: { timeout: "Deadline, such as 2.5 or 30s (default 15s; none for a stream)" },
  examples: [
    ["List all methods", "call"],
    ["Write a request to edit", "call Register --example > request.json"],
    ["Send it", "call Register @request.json"],
    ["Find the instances of a service", `call GetServiceEndpoints '{"service_name": "mask"}'`],
    ["Read from a node without a majority", "call ListServices --metadata x-conveyor-read=stale"],
  ],
  load: () => import("../commands/call.ts"),
};

export const REGISTER: CliCommand = {
  name: "register",
  summary: "Keep any server in the registry while its check passes",
  description:
    `Runs beside the server, sends its heartbeats, and deregisters it at the end. It continues with the next --server if a node fails.

With a COMMAND, it starts that, passes on signals, and ends with its exit code.`,
  arguments: [{ name: "COMMAND", isRequired: false, isRepeated: true, isProgram: true }],
  flags: [
    "name",
    "type",
    "endpoint",
    "endpoint-tls",
    "check",
    "check-ca",
    "check-cert",
    "check-key",
    "check-server-name",
    "check-insecure",
    "check-failures",
    "interval",
    "timeout",
    "stop-delay",
    "id",
    "label",
    "group",
    "service-version",
    "weight",
    "server",
  ],
  flagHelp: {
    type: "source, transform or sink; lookup for any other server",
    interval: "Time between two checks (default 2)",
    timeout: "Time after which a check fails, such as 0.5 or 10s (default 2s)",
  },
  flagValueNames: { type: "TYPE" },
  requiredFlags: ["name", "type", "endpoint"],
  examples: [
    [
      "List a server that runs already",
      "register --name cache --type lookup --endpoint 10.0.0.7:6379",
    ],
    [
      "Start a gRPC server, and list it",
      "register --name mask --type transform --endpoint 10.0.0.7:7001 --check grpc -- ./mask",
    ],
    [
      "Check a URL, and add a label",
      "register --name shop --type lookup --endpoint web1:80 --check http://web1/health --label zone=a",
    ],
  ],
  topics: [["register-guide", "Registering any server"]],
  load: () => import("../commands/register.ts"),
};
