/** Projects for steps of one's own, from the templates in config/templates/. */
import { join } from "../../../base/paths/mod.ts";
import { DENO_VERSION, PACKAGE_DIR, PROTO_DIR } from "../../../base/mod.ts";
import { Buffer } from "node:buffer";
import { descriptorSetOf } from "../../../api/grpc/standard/descriptor_set.ts";
import { commandLine } from "../command_line.ts";
import type { STEP_KINDS } from "../command.ts";
import type { Language } from "../flags.ts";

export type StepKind = typeof STEP_KINDS[number];

type Layout = {
  /** The file with the user's function. */
  readonly main: (kind: StepKind) => string;
  /** Files that every project has, beside the runtime and the function. */
  readonly files: readonly string[];
  /** The folder of the code that connects the function to the router. */
  readonly runtime: string;
  /** The folder for the .proto files, if the build generates code from them. */
  readonly protos?: string;
  /** The commands that start the service. */
  readonly start: (main: string, isWindows: boolean) => readonly string[];
};

const LAYOUTS: Readonly<Record<Language, Layout>> = {
  python: {
    main: (kind) => `${kind}.py`,
    files: ["requirements.txt"],
    runtime: "conveyor",
    start: (main, isWindows) =>
      isWindows
        ? [
          "py -m venv .venv",
          ".venv\\Scripts\\pip install -r requirements.txt",
          `.venv\\Scripts\\python ${main}`,
        ]
        : [
          "python3 -m venv .venv && .venv/bin/pip install -r requirements.txt",
          `.venv/bin/python ${main}`,
        ],
  },
  typescript: {
    main: (kind) => `${kind}.ts`,
    files: ["deno.json"],
    runtime: "conveyor",
    start: (main) => [`npx -y deno@${DENO_VERSION} run -A ${main}`],
  },
  // The module and the classes have fixed names, since not every name of a service is valid there.
  go: {
    main: (kind) => `${kind}.go`,
    files: ["go.mod", "go.sum"],
    runtime: "conveyor",
    start: (_, isWindows) => ["go build", isWindows ? ".\\service" : "./service"],
  },
  java: {
    main: (kind) => `src/main/java/${classOf(kind)}.java`,
    files: ["pom.xml"],
    runtime: "src/main/java/conveyor",
    protos: "src/main/protobuf",
    start: () => ["mvn -q package", "java -jar target/service.jar"],
  },
};

const TEMPLATES = `${PACKAGE_DIR}/config/templates`;

const PROTO_FILES = ["common", "registry", "checkpoint", "source", "transform", "sink"]
  .map((name) => `${name}.proto`);

export type Project = {
  /** By path, with `/` between folders. The first file has the user's function. */
  readonly files: ReadonlyMap<string, string>;
  /** The commands to try, in order. */
  readonly commands: readonly string[];
};

export function createProject(kind: StepKind, name: string, language: Language): Project {
  const { main, files, runtime, protos, start } = LAYOUTS[language];
  const folder = join(TEMPLATES, language);
  const runtimeFiles = Array.from(Deno.readDirSync(join(folder, runtime)))
    .filter(({ isFile }) => isFile)
    .map((entry) => `${runtime}/${entry.name}`);
  const descriptors = Buffer.from(descriptorSetOf(PROTO_FILES)).toString("base64");
  const project = new Map<string, string>();
  for (const file of [main(kind), ...files, ...runtimeFiles]) {
    const text = Deno.readTextFileSync(join(folder, file))
      .replace("{{name}}", name)
      .replace("{{class}}", classOf(kind))
      .replace("{{descriptors}}", descriptors);
    project.set(file, text);
  }
  for (const file of protos === undefined ? [] : PROTO_FILES) {
    project.set(`${protos}/${file}`, Deno.readTextFileSync(join(PROTO_DIR, file)));
  }
  project.set("pipeline.yaml", pipeline(kind, name));
  return { files: project, commands: start(main(kind), Deno.build.os === "windows") };
}

function classOf(kind: StepKind): string {
  return kind.charAt(0).toUpperCase() + kind.slice(1);
}

/** Generates sample orders, or prints them, where the service does not. */
function pipeline(kind: StepKind, name: string): string {
  // YAML would not read these names as strings.
  const service = `{ service: ${/^(null|true|false)$/i.test(name) ? `"${name}"` : name} }`;
  const generate = `
    generate:
      rate: 1
      template: { id: record.sequence_number, net: record.sequence_number * 7 % 100 }`;
  return `# Apply it with: ${commandLine("apply -f pipeline.yaml")}
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: try-${name} }
spec:
  source: ${kind === "source" ? service : generate}
  steps: [${kind === "transform" ? service : ""}]
  sink: ${kind === "sink" ? service : "{ stdout: {} }"}
`.replaceAll(/ +$/gm, "");
}
