/** All that a test can need: how to detect it, and how to install it. */
import { existsSync } from "node:fs";
import { join } from "@std/path";
import manifest from "../../../deno.json" with { type: "json" };
import { ROOT } from "../../../scripts/program.ts";
import { WAGTAIL_RELEASES } from "../../e2e/applications/upgrades/releases.ts";
import { run, succeeds } from "../commands.ts";
import { OLDEST_DENO } from "../deno_versions.ts";
import { MemoryCgroup } from "../memory_cgroup.ts";
import { findProgram } from "../postgres/programs.ts";
import { SYSTEM_NEEDS } from "./system.ts";
import { toolPath } from "./tool_path.ts";

export type Need = {
  readonly description: string;
  readonly isMet: () => Promise<boolean>;
  /** Only `test:release` uses it, so it is installed by its name or with `--release`. */
  readonly isForRelease?: boolean;
  /** Packages of Debian, which are installed first. */
  readonly debian?: readonly string[];
  /** A shell script that fills a new folder, in which it runs. */
  readonly download?: { readonly folder: string; readonly script: string };
};

/** Has the script that has filled the folder. A changed script thus installs again. */
export const INSTALLED_FILE = ".installed";

const APICURIO = "io.apicurio:apicurio-registry-app:2.3.1.Final:tar.gz:all";
const NEW_VENV = "python3.15 -m venv .";
const KAFKA_PROJECT = Deno.readTextFileSync(join(ROOT, "tests/support/kafka/pom.xml"));
const APPLICATIONS = Deno.readTextFileSync(join(ROOT, "tests/e2e/applications/requirements.txt"));
const GRPC_PACKAGES = [manifest.imports["@grpc/grpc-js"], manifest.imports["@grpc/proto-loader"]]
  .map((specifier) => specifier.replace(/^npm:/, ""));

const NETWORK_PROBE = `ip link add one type veth peer name two
iptables -w -A FORWARD -m statistic --mode random --probability 0.5 -j DROP
iptables -w -t nat -A PREROUTING -p tcp --dport 1 -j REDIRECT --to-ports 2`;

function downloaded(name: string, script: string): Pick<Need, "isMet" | "download"> {
  const folder = toolPath(name);
  const mark = join(folder, INSTALLED_FILE);
  return {
    download: { folder, script },
    isMet: async () => existsSync(mark) && await Deno.readTextFile(mark) === script,
  };
}

/** micromamba refuses an existing folder that does not look like an environment. */
function fromCondaForge(packages: string): string {
  return `mkdir conda-meta && touch conda-meta/history
micromamba install -y -q -p "$PWD" --override-channels -c conda-forge ${packages}`;
}

function hasPrograms(...names: readonly string[]): Need["isMet"] {
  return async () => (await Promise.all(names.map(findProgram))).every(Boolean);
}

/** Compares the first version that the command prints. */
async function hasVersion(oldest: string, program: string, flag: string): Promise<boolean> {
  const output = await run(program, flag).catch(() => "");
  const version = /\d+(\.\d+)*/.exec(output)?.[0] ?? "0";
  return version.localeCompare(oldest, "en", { numeric: true }) >= 0;
}

async function canLimitMemory(): Promise<boolean> {
  const group = await MemoryCgroup.make(2 ** 30).catch(() => undefined);
  await group?.remove();
  return group !== undefined;
}

function hasIpv6(): Promise<boolean> {
  const listening = Promise.try(() => Deno.listen({ hostname: "::1", port: 0 }).close());
  return listening.then(() => true, () => false);
}

export const NEEDS = {
  ...SYSTEM_NEEDS,
  curl: {
    description: "curl and openssl",
    isMet: hasPrograms("curl", "openssl"),
    debian: ["curl", "openssl"],
  },
  zip: {
    description: "zip and unzip",
    isMet: hasPrograms("zip", "unzip"),
    debian: ["zip", "unzip"],
  },
  postgres: {
    description: "PostgreSQL",
    debian: ["postgresql"],
    isMet: hasPrograms("initdb"),
  },
  "postgres-18": {
    description: "PostgreSQL 18",
    ...downloaded("postgres-18", fromCondaForge("postgresql=18")),
  },
  pgbouncer: {
    description: "PgBouncer",
    debian: ["pgbouncer"],
    isMet: hasPrograms("pgbouncer"),
  },
  mysql: {
    description: "MySQL",
    ...downloaded("mysql", fromCondaForge("mysql-server")),
  },
  mariadb: {
    description: "MariaDB",
    debian: ["libaio1", "liburing2", "libnuma1"],
    // The package is only unpacked, which starts no service.
    ...downloaded(
      "mariadb",
      `apt-get download mariadb-server-core mariadb-server mariadb-client-core libmariadb3
for package in *.deb; do dpkg -x "$package" .; done
cp -r usr/lib/*/libmariadb3/plugin client-plugins`,
    ),
  },
  kafka: {
    description: "Kafka",
    ...downloaded(
      "kafka",
      `cat > pom.xml <<'END'
${KAFKA_PROJECT}END
mvn -q dependency:copy-dependencies -DoutputDirectory=.`,
    ),
  },
  apicurio: {
    description: "Apicurio, a schema registry",
    ...downloaded(
      "apicurio",
      `mvn -q dependency:copy -Dartifact=${APICURIO} -DoutputDirectory="$PWD"
tar xzf ./*-all.tar.gz
mv ./*-runner.jar runner.jar`,
    ),
  },
  lake: {
    description: "MinIO, and Python with pyarrow, DuckDB and fastavro",
    ...downloaded("lake", fromCondaForge("minio-server pyarrow python-duckdb fastavro")),
  },
  queues: {
    description: "NATS and Redis",
    // The package of NATS is only unpacked, which starts no service. Redis is one program with several names.
    debian: ["redis-tools"],
    ...downloaded(
      "queues",
      `apt-get download nats-server
dpkg -x nats-server_*.deb .
ln -s usr/sbin/nats-server nats-server
ln -s /usr/bin/redis-check-rdb redis-server`,
    ),
  },
  rabbitmq: {
    description: "RabbitMQ",
    ...downloaded("rabbitmq", fromCondaForge("rabbitmq-server=4.2")),
  },
  mongodb: {
    description: "MongoDB",
    ...downloaded("mongodb", fromCondaForge("mongodb")),
  },
  syslog: {
    description: "rsyslog and logger",
    isForRelease: true,
    // The package is only unpacked, which starts no service.
    debian: ["bsdutils", "libestr0", "libfastjson4"],
    ...downloaded(
      "syslog",
      `apt-get download rsyslog
dpkg -x rsyslog_*.deb .`,
    ),
  },
  opensearch: {
    description: "OpenSearch",
    isForRelease: true,
    ...downloaded("opensearch", fromCondaForge("opensearch=2.19 openjdk=21")),
  },
  clickhouse: {
    description: "ClickHouse",
    isForRelease: true,
    // The package of the server is only unpacked, which starts no service.
    debian: ["clickhouse-common"],
    ...downloaded(
      "clickhouse",
      `apt-get download clickhouse-server
dpkg -x clickhouse-server_*.deb .`,
    ),
  },
  applications: {
    description: "Python with Wagtail and Procrastinate",
    isForRelease: true,
    ...downloaded(
      "applications",
      `${NEW_VENV}
cat > requirements.txt <<'END'
${APPLICATIONS}END
bin/pip install --quiet --only-binary=:all: --requirement requirements.txt`,
    ),
  },
  "wagtail-releases": {
    description: "Python with several releases of Wagtail, and the drivers of its copies",
    isForRelease: true,
    debian: ["python3-venv"],
    ...downloaded(
      "wagtail-releases",
      [
        // The old releases of Django import modules that Python 3.15 lacks, so they run on Debian's.
        "/usr/bin/python3 -m venv .",
        "bin/pip install --quiet --only-binary=:all: psycopg2-binary pymysql duckdb pytz",
        ...WAGTAIL_RELEASES.map(([wagtail, django]) =>
          `bin/pip install --quiet --no-compile --target ${wagtail} wagtail==${wagtail} Django==${django}`
        ),
      ].join("\n"),
    ),
  },
  redmine: {
    description: "Redmine, with its drivers for MariaDB and PostgreSQL",
    isForRelease: true,
    debian: ["redmine", "redmine-sqlite", "ruby-mysql2", "ruby-pg"],
    isMet: async () =>
      existsSync("/usr/share/redmine/Gemfile") &&
      await succeeds("/usr/bin/ruby", "-rmysql2", "-rpg", "-e", ""),
  },
  openpyxl: {
    description: "Debian's Python with openpyxl",
    debian: ["python3-openpyxl"],
    isMet: () => succeeds("/usr/bin/python3", "-c", "import openpyxl"),
  },
  spreadsheets: {
    description: "LibreOffice Calc and openpyxl",
    isForRelease: true,
    debian: ["libreoffice-calc-nogui", "python3-openpyxl"],
    isMet: async () =>
      await hasPrograms("soffice")() && await succeeds("/usr/bin/python3", "-c", "import openpyxl"),
  },
  "python-checks": {
    description: "ruff and mypy",
    ...downloaded(
      "python-checks",
      `${NEW_VENV}
bin/pip install --quiet --only-binary=:all: ruff==0.17.9 mypy==2.5.0`,
    ),
  },
  "python-grpc": {
    description: "Python with gRPC",
    ...downloaded(
      "python-grpc",
      `${NEW_VENV}
bin/pip install --quiet --only-binary=:all: grpcio grpcio-tools grpcio-reflection`,
    ),
  },
  "python-project": {
    description: "Python with only the packages of a new project",
    ...downloaded(
      "python-project",
      `${NEW_VENV}
bin/pip install --quiet --only-binary=:all: grpcio protobuf`,
    ),
  },
  go: {
    description: "Go 1.27 or newer, from go.dev",
    isMet: async () => await hasPrograms("gofmt")() && await hasVersion("1.27", "go", "version"),
  },
  "go-plugins": {
    description: "the plugins of protoc for Go",
    isForRelease: true,
    ...downloaded(
      "go-plugins",
      `export GOBIN="$PWD"
go install google.golang.org/protobuf/cmd/protoc-gen-go@v1.36.12
go install google.golang.org/grpc/cmd/protoc-gen-go-grpc@v1.6.2`,
    ),
  },
  java: {
    description: "JDK 25 and Maven 3.10, or newer",
    isForRelease: true,
    isMet: async () =>
      await hasVersion("25", "javac", "--version") && await hasVersion("3.10", "mvn", "--version"),
  },
  dotnet: {
    description: "the SDK of .NET",
    isForRelease: true,
    ...downloaded("dotnet", fromCondaForge("dotnet-sdk=10")),
  },
  "node-grpc": {
    description: "gRPC for Node.js",
    ...downloaded("node-grpc", `npm install --no-audit --prefix . ${GRPC_PACKAGES.join(" ")}`),
  },
  chromium: {
    description: "Chromium",
    debian: ["chromium"],
    isMet: hasPrograms("chromium"),
  },
  h2load: {
    description: "h2load, the load generator of the benchmarks",
    debian: ["nghttp2-client"],
    isMet: hasPrograms("h2load"),
  },
  dig: {
    description: "dig, a DNS client",
    debian: ["bind9-dnsutils"],
    isMet: hasPrograms("dig"),
  },
  jq: {
    description: "jq, for the commands in the manual",
    debian: ["jq"],
    isMet: hasPrograms("jq"),
  },
  dnsmasq: {
    description: "dnsmasq",
    isForRelease: true,
    debian: ["dnsmasq-base"],
    isMet: hasPrograms("dnsmasq"),
  },
  balancers: {
    description: "HAProxy and nginx of Debian",
    isForRelease: true,
    ...downloaded(
      "balancers",
      `apt-get download haproxy nginx liblua5.3-0 libopentracing-c-wrapper0 libopentracing1
for file in *.deb; do dpkg -x "$file" .; done`,
    ),
  },
  nginx: {
    description: "an nginx that reads SRV records",
    isForRelease: true,
    ...downloaded("nginx", fromCondaForge("'nginx>=1.28'")),
  },
  prometheus: {
    description: "Prometheus",
    isForRelease: true,
    // The package is only unpacked, which starts no service.
    ...downloaded(
      "prometheus",
      `apt-get download prometheus
dpkg -x prometheus_*.deb .`,
    ),
  },
  sqlite3: {
    description: "sqlite3, the client of SQLite",
    debian: ["sqlite3"],
    isMet: hasPrograms("sqlite3"),
  },
  systemd: {
    description: "systemd-analyze",
    debian: ["systemd"],
    isMet: hasPrograms("systemd-analyze"),
  },
  prlimit: {
    description: "prlimit, which changes the limits of a process on Linux",
    debian: ["util-linux"],
    isMet: hasPrograms("prlimit"),
  },
  containers: {
    description: "buildah and crun",
    debian: ["buildah", "crun"],
    isMet: hasPrograms("buildah", "crun"),
  },
  strace: {
    description: "strace, and permission to trace processes",
    debian: ["strace"],
    isMet: () =>
      succeeds("strace", "-f", "-o", "/dev/null", "-e", "inject=fsync:error=EIO", "true"),
  },
  "network-faults": {
    description: "network namespaces and iptables, as root",
    debian: ["iproute2", "iptables"],
    isMet: () => succeeds("unshare", "--net", "sh", "-ec", NETWORK_PROBE),
  },
  mount: {
    description: "permission to mount, as root",
    isMet: () => succeeds("unshare", "--mount", "mount", "-t", "tmpfs", "tmpfs", "/tmp"),
  },
  cgroups: {
    description: "control groups with a memory limit, as root",
    isMet: canLimitMemory,
  },
  ipv6: {
    description: "IPv6 on the loopback interface",
    isMet: hasIpv6,
  },
  "oldest-deno": {
    description: `Deno ${OLDEST_DENO}, which npx downloads`,
    isMet: () => succeeds("npx", "-y", `deno@${OLDEST_DENO}`, "--version"),
  },
  "git-history": {
    description: "the commits of the releases; `git fetch --unshallow` gets them",
    isMet: () => succeeds("git", "-C", ROOT, "cat-file", "-e", "75e3a02"),
  },
} as const satisfies Readonly<Record<string, Need>>;

export type NeedName = keyof typeof NEEDS;
