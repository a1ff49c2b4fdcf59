// Certificates as OpenSSL writes them, on real nodes.

import assert from "node:assert/strict";
import { rootCertificates } from "node:tls";
import { join } from "@std/path";
import { NodeProcess } from "../../../scripts/node_process.ts";
import {
  type CertificatePaths,
  openTestCertificates,
  tlsFlags,
} from "../../support/certificates.ts";
import { runCommand, withTempDir } from "../../support/nodes.ts";
import { withTimeout } from "../../support/until.ts";

const CA = ["basicConstraints=critical,CA:true", "keyUsage=keyCertSign"];
const NODE = ["subjectAltName=IP:127.0.0.1", "basicConstraints=CA:false"];
const P256 = ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"];
const MAIN = new URL("../../../main.ts", import.meta.url).pathname;

/** Gets /metrics twice with one session cache, and prints each status and whether it was resumed. */
const GET_TWICE = `
const [url, maxVersion, ...paths] = process.argv.slice(1);
const [cert, key, ca] = paths.map((path) => fs.readFileSync(path));
const agent = new https.Agent({ cert, key, ca, maxVersion });
const get = (next) => https.get(url, { agent }, (response) => {
  console.log(response.statusCode, response.socket.isSessionReused());
  response.resume().on("end", next);
});
get(() => get(() => {}));`;

class Lab {
  constructor(readonly dir: string) {}

  /** The certificate file contains the chain without the root. */
  async issue(
    name: string,
    issuer: CertificatePaths | undefined,
    extensions: readonly string[],
    { days = 90, algorithm = P256 } = {},
  ): Promise<CertificatePaths> {
    const [cert, key] = [join(this.dir, `${name}.pem`), join(this.dir, `${name}-key.pem`)];
    const { code, stderr } = await runCommand([
      ...["openssl", "req", "-x509", "-config", "/dev/null", "-nodes", "-newkey", ...algorithm],
      ...["-subj", `/CN=${name}`, "-days", `${days}`, "-out", cert, "-keyout", key],
      ...(issuer ? ["-CA", issuer.cert, "-CAkey", issuer.key] : []),
      ...extensions.flatMap((extension) => ["-addext", extension]),
    ]);
    assert.equal(code, 0, stderr);
    if (issuer && issuer.cert !== issuer.ca) {
      await Deno.writeTextFile(cert, read(issuer.cert), { append: true });
    }
    return { cert, key, ca: issuer?.ca ?? cert };
  }

  write(name: string, content: string): string {
    Deno.writeTextFileSync(join(this.dir, name), content);
    return join(this.dir, name);
  }

  command(args: readonly string[], { cert, key, ca }: CertificatePaths, settings = "") {
    const tls = `tls: ${JSON.stringify({ cert, key, ca })}\n`;
    const flags = args[0] === "doctor"
      ? ["--config", this.write("router.yaml", tls + settings), "--data-dir", join(this.dir, "new")]
      : tlsFlags({ cert, key, ca });
    return runCommand([Deno.execPath(), "run", "-A", MAIN, ...args, ...flags]);
  }

  async withNode(
    files: CertificatePaths,
    body: (addresses: { http: string; grpc: string }, node: NodeProcess) => Promise<void>,
  ): Promise<void> {
    const node = NodeProcess.start({ dataDir: join(this.dir, "data"), flags: tlsFlags(files) });
    try {
      const state = () => node.describe();
      const { http, grpc } = await withTimeout("the node serves", node.event("serving"), { state });
      await body({ http: `${http}`, grpc: `${grpc}` }, node);
    } finally {
      await node.stop("SIGKILL");
    }
  }
}

const read = (path: string) => Deno.readTextFileSync(path);

function test(name: string, body: (lab: Lab, root: CertificatePaths) => Promise<void>): void {
  Deno.test(name, () =>
    withTempDir(async (dir) => {
      const lab = new Lab(dir);
      await body(lab, await lab.issue("root", undefined, CA));
    }));
}

function load(files: CertificatePaths) {
  const certificates = openTestCertificates(files);
  certificates.stop();
  return certificates.current;
}

async function getTwice(http: string, { cert, key, ca }: CertificatePaths, version = "TLSv1.3") {
  const args = [`https://${http}/metrics`, version, cert, key, ca];
  const { stdout, stderr } = await runCommand(["node", "-e", GET_TWICE, ...args]);
  return stdout.trim().replace("\n", ", ") || stderr;
}

test("only the blocks of the wanted type count", async (lab, root) => {
  for (
    const algorithm of [P256, ["ec", "-pkeyopt", "ec_paramgen_curve:P-384"], ["rsa:2048"], [
      "ed25519",
    ]]
  ) {
    const files = await lab.issue("node", root, NODE, { algorithm });
    const traditional = await runCommand(["openssl", "pkey", "-traditional", "-in", files.key]);
    const cert = read(files.cert);
    for (const key of [read(files.key), traditional.stdout].filter(Boolean)) {
      for (
        const content of [
          `${key}\n${cert}`,
          `${cert.trim()}${key.trim()} \n\n`,
          `\uFEFF${key}Bag Attributes\n${read(root.cert)}${cert}`.replaceAll("\n", "\r\n"),
        ]
      ) {
        const both = lab.write("both.pem", content);
        const loaded = load({
          cert: both,
          key: both,
          ca: lab.write("bom.pem", `\uFEFF${read(root.ca)}`),
        });
        assert.deepEqual([`${loaded.key}`, `${loaded.ca}`], [key, read(root.ca)]);
        assert.ok(`${loaded.cert}`.startsWith(cert));
      }
    }
  }
});

test("a file that cannot work is named with its cause", async (lab, root) => {
  const files = await lab.issue("node", root, NODE);
  const ca = read(root.ca);
  const lines = ca.split("\n");
  for (
    const damaged of [lines.toSpliced(3, 1), lines.slice(0, 4), lines.slice(1), lines.with(2, "?")]
  ) {
    const path = lab.write("ca.pem", ca + damaged.join("\n"));
    assert.throws(
      () => load({ ...files, ca: path }),
      /ca\.pem: certificate 2 \(line \d+\) is damaged/,
    );
  }
  const many = lab.write("many.pem", rootCertificates.join("\n").concat("\n").repeat(3));
  assert.throws(() => load({ ...files, ca: many }), /many\.pem: the names of its \d+ certificates/);
  const weak = await lab.issue("weak", root, NODE, { algorithm: ["rsa:1024"] });
  assert.throws(() => load(weak), /weak-key\.pem: .* not supported; use RSA with at least 2048/);
  const { stdout } = await runCommand([
    "openssl",
    "pkey",
    "-in",
    files.key,
    "-aes128",
    "-passout",
    "pass:abcd",
  ]);
  assert.throws(() => load({ ...files, key: lab.write("locked.pem", stdout) }), /has a passphrase/);
  const doctor = await lab.command(["doctor"], { ...files, ca: join(lab.dir, "ca.pem") });
  assert.equal(doctor.code, 1);
  assert.match(doctor.stdout, /ca\.pem: certificate 2/);
});

test("a large CA file works, and a resumed session gets what a new one gets", async (lab, root) => {
  const limited = await lab.issue("limited", root, [
    ...CA,
    "nameConstraints=critical,permitted;DNS:a.test",
  ]);
  const last = await lab.issue("last", root, ["basicConstraints=critical,CA:true,pathlen:0"]);
  const unfit = await lab.issue("unfit", root, [CA[0]!, "keyUsage=digitalSignature"]);
  const other = await lab.issue("other", undefined, CA);
  const client = (name: string, issuer: CertificatePaths) =>
    lab.issue(name, issuer, [`subjectAltName=DNS:${name}`, "basicConstraints=CA:false"]);
  const allowed = [await client("a.test", limited), {
    ...await client("e.test", other),
    ca: root.ca,
  }];
  const refused = [
    await client("b.test", limited),
    await client("c.test", await lab.issue("below", last, CA)),
    await client("d.test", unfit),
  ];
  // The node's intermediate certificate is only in the CA file.
  const middle = await lab.issue("middle", root, CA);
  const files = await lab.issue("node", { ...middle, ca: middle.cert }, NODE);
  const ca = lab.write(
    "all.pem",
    [...rootCertificates, ...[root, other, middle].map(({ cert }) => read(cert))].join("\n"),
  );
  await lab.withNode({ ...files, ca }, async ({ http, grpc }) => {
    for (const version of ["TLSv1.2", "TLSv1.3"]) {
      for (const one of allowed) {
        assert.equal(await getTwice(http, one, version), "200 false, 200 true");
      }
      for (const one of refused) {
        assert.equal(await getTwice(http, one, version), "401 false, 401 true", one.cert);
      }
    }
    const both = lab.write("both.pem", `${read(files.key)}\n${read(files.cert)}`);
    const { code, stderr } = await lab.command(["status", "--server", grpc], {
      cert: both,
      key: both,
      ca,
    });
    assert.equal(code, 0, stderr);
  });
});

test("a missing key usage and the earliest expiry of the chain are reported", async (lab, root) => {
  const middle = await lab.issue("middle", root, CA, { days: 1 });
  const files = await lab.issue("node", middle, [...NODE, "extendedKeyUsage=serverAuth"]);
  const usage = /node\.pem lacks the extended key usage clientAuth/;
  const expiry = /certificate \\?"CN=middle\\?" in \S+node\.pem expires on/;
  const client = await lab.issue("client", root, NODE);
  await lab.withNode(files, async ({ http, grpc }, node) => {
    const { stdout } = await lab.command(["status", "--server", grpc], client);
    const doctor = await lab.command(["doctor"], files, 'node: { peers: ["127.0.0.1:1"] }');
    for (const text of [node.describe(), stdout, doctor.stdout]) {
      for (const pattern of [usage, expiry]) assert.match(text, pattern);
    }
    assert.equal(doctor.code, 1);
    const metrics = await runCommand([
      ...[
        "curl",
        "-s",
        "--noproxy",
        "*",
        "--cacert",
        client.ca,
        "--cert",
        client.cert,
        "--key",
        client.key,
      ],
      `https://${http}/metrics`,
    ]);
    const seconds = Date.parse(load(middle).own[0].validTo) / 1_000;
    assert.ok(
      metrics.stdout.includes(
        `conveyor_certificate_expiry_timestamp_seconds{port="raft"} ${seconds}\n`,
      ),
    );
  });
  // A CA that is not part of the chain does not count.
  const unrelated = await lab.issue("unrelated", undefined, CA, { days: 1 });
  const ca = lab.write("two.pem", read(unrelated.cert) + read(root.cert));
  assert.doesNotMatch(load({ ...client, ca }).expiring, /unrelated/);
});

test("unusual chains work, with an intermediate certificate as the CA too", async (lab, root) => {
  const upper = await lab.issue("upper", root, CA, { algorithm: ["rsa:2048"] });
  const lower = await lab.issue("lower", upper, CA, { algorithm: ["ed25519"] });
  const extra = await lab.issue("extra", undefined, CA, { days: 1 });
  const files = await lab.issue("node", lower, NODE, { algorithm: ["rsa:2048"] });
  const [leaf] = load(files).own;
  const others = [upper, extra, lower].map(({ cert }) => read(cert));
  const cert = lab.write("unordered.pem", [`${leaf}`, ...others].join("\n"));
  for (const ca of [root.cert, lab.write("upper-only.pem", read(upper.cert))]) {
    await lab.withNode({ ...files, cert, ca }, async ({ http, grpc }) => {
      assert.equal(await getTwice(http, { ...files, cert }), "200 false, 200 true");
      const { code, stdout, stderr } = await lab.command(["status", "--server", grpc], {
        ...files,
        cert,
        ca,
      });
      assert.equal(code, 0, stderr);
      assert.doesNotMatch(stdout, /Warning/);
    });
  }
});
