// What a caller that is no member of the cluster gets from the Raft port: nothing.

import assert from "node:assert/strict";
import { connect as connectTls } from "node:tls";
import { concatBytes, type Incarnation, nodeId } from "../../lib/base/mod.ts";
import { systemClock, systemTimers } from "../../lib/base/system.ts";
import { HandshakeThrottle } from "../../lib/base/credentials/mod.ts";
import {
  type Introduction,
  plainSockets,
  secretSockets,
  type Sockets,
  tlsSockets,
} from "../../lib/cluster/transport/mod.ts";
import {
  type CertificatePaths,
  openTestCertificates,
  TestAuthority,
} from "../support/certificates.ts";
import { withTempDir } from "../support/nodes.ts";
import { encode, helloTo } from "../support/network/raw_peer.ts";
import {
  tcpTransports,
  type TransportNode,
  TransportNodes,
} from "../support/network/transports.ts";

const throttle = new HandshakeThrottle({ clock: systemClock, timers: systemTimers });
const SECRET = "the secret of the cluster";
const PLAYED = { id: nodeId(2), incarnation: "inc-2" as Incarnation };
const INTRODUCTION: Introduction = {
  nodeId: PLAYED.id,
  incarnation: PLAYED.incarnation,
  address: "127.0.0.1:9",
  addresses: ["127.0.0.1:9"],
  agreed: undefined,
  cluster: undefined,
};

/** Runs `body` with node 1 of a cluster; node 2 is a member that the test plays. */
async function withNode(
  sockets: Sockets,
  body: (node: TransportNode, lab: TransportNodes) => Promise<void>,
): Promise<void> {
  const lab = new TransportNodes(tcpTransports({}, systemTimers, sockets));
  try {
    const node = await lab.node({ id: 1 });
    node.join([node.member, { ...node.member, ...PLAYED, address: "127.0.0.1:9" }]);
    await body(node, lab);
  } finally {
    await lab.close();
  }
}

/** Everything that the port sends. `answer` is sent after its first bytes. */
async function challenge({ port }: TransportNode, answer: Uint8Array): Promise<Uint8Array> {
  const [hostname = "", tcpPort] = port.address.split(":");
  const connection = await Deno.connect({ hostname, port: Number(tcpPort) });
  const received: Uint8Array[] = [];
  try {
    for await (const chunk of connection.readable) {
      if (received.push(chunk) === 1) await connection.write(answer);
    }
  } catch {
    // The port has reset the connection.
  }
  return concatBytes(received);
}

/** The error of an introduction to `address` through other sockets. */
async function introduce(
  sockets: Sockets,
  address: string,
  introduction: Introduction = INTRODUCTION,
): Promise<string> {
  const lab = new TransportNodes(tcpTransports({}, systemTimers, sockets));
  try {
    const { port } = await lab.node({ id: 2 });
    return await port.sendIntroduction(address, introduction).then(
      () => "",
      ({ message }) => message,
    );
  } finally {
    await lab.close();
  }
}

Deno.test("without the secret a caller gets random bytes only", () =>
  withNode(secretSockets(plainSockets, SECRET, systemTimers), async (node) => {
    const hello = encode(helloTo(node, PLAYED));
    const answers = [
      await challenge(node, hello),
      await challenge(node, new Uint8Array(64)),
      await challenge(node, new Uint8Array(63)),
    ];
    assert.deepEqual(answers.map(({ length }) => length), [32, 32, 32]);
    assert.equal(new Set(answers.map((answer) => answer.toHex())).size, 3);
  }));

Deno.test("an answer to an earlier challenge proves nothing", async () => {
  let recorded = new Uint8Array();
  // Between the nodes, a listener that keeps what the caller sends.
  const spy = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const spied = (async () => {
    const connection = await spy.accept();
    await connection.write(new Uint8Array(32));
    const buffer = new Uint8Array(64);
    recorded = buffer.slice(0, await connection.read(buffer) ?? 0);
    connection.close();
  })();
  const sockets = secretSockets(plainSockets, SECRET, systemTimers);
  const { port } = spy.addr as Deno.NetAddr;
  assert.match(await introduce(sockets, `127.0.0.1:${port}`), /another cluster\.secret/);
  await spied;
  spy.close();
  assert.equal(recorded.length, 64);
  await withNode(sockets, async (node) => {
    assert.equal((await challenge(node, recorded)).length, 32);
  });
});

Deno.test("nodes with different secrets, or only one with a secret, say what is wrong", async () => {
  const withSecret = (secret: string) => secretSockets(plainSockets, secret, systemTimers);
  await withNode(withSecret(SECRET), async (node) => {
    const { address } = node.port;
    assert.match(await introduce(withSecret("other"), address), /has another cluster\.secret/);
    assert.notEqual(await introduce(plainSockets, address), "");
  });
  await withNode(plainSockets, async (node) => {
    const message = await introduce(withSecret(SECRET), node.port.address);
    assert.match(message, /does not use cluster\.secret/);
  });
});

Deno.test("with TLS, only the certificate of a node opens the port", () =>
  withTempDir(async (dir) => {
    const authority = await TestAuthority.create(`${dir}/own`);
    const own = openTestCertificates(await authority.node("node-1"));
    const client = await authority.client("ops");
    const others = openTestCertificates(
      await (await TestAuthority.create(`${dir}/other`)).node("node-1"),
    );
    own.stop();
    others.stop();
    await withNode(tlsSockets(own, systemTimers, throttle), async (node) => {
      const { address } = node.port;
      assert.notEqual(await introduce(plainSockets, address), "");
      assert.match(
        await introduce(tlsSockets(others, systemTimers, throttle), address),
        /certificate/,
      );
      const hello = helloTo(node, PLAYED);
      assert.ok(hello.purpose?.type === "member");
      // The name in the client's certificate as its address, and a guess of the incarnation.
      const peer = { nodeId: node.id, incarnation: PLAYED.incarnation };
      const guess = { ...hello, purpose: { ...hello.purpose, address: "ops:1", peer } };
      for (const frame of [hello, guess]) {
        const answer = await helloAs(node, client, encode(frame));
        assert.match(answer, /not valid for the address of any member/);
        assert.doesNotMatch(answer, /cluster-1|node 1/);
      }
    });
  }));

Deno.test("with a shared name, a certificate needs that DNS name, and not the address of its node", () =>
  withTempDir(async (dir) => {
    const authority = await TestAuthority.create(dir);
    const socketsOf = (files: CertificatePaths, sharedName: string): Sockets => {
      const certificates = openTestCertificates(files);
      certificates.stop();
      return tlsSockets(certificates, systemTimers, throttle, sharedName);
    };
    const files = await authority.node("conveyor");
    await withNode(socketsOf(files, "conveyor"), async ({ port }) => {
      port.onIntroduction(() => INTRODUCTION);
      const worker = {
        ...INTRODUCTION,
        address: "in-no-certificate.invalid:9",
        worker: { id: 0, proof: "", isRemoved: false },
      };
      const join = (sockets: Sockets) => introduce(sockets, port.address, worker);
      assert.equal(await join(socketsOf(files, "conveyor")), "");
      assert.match(await join(socketsOf(files, "other")), /certificate/);
      for (const refused of [await authority.node("other"), await authority.client("conveyor")]) {
        assert.match(await join(socketsOf(refused, "conveyor")), /not valid for the name conveyor/);
      }
    });
  }));

/** Sends the hello of a member with a client's certificate, and returns the response as text. */
function helloAs(
  node: TransportNode,
  files: { readonly cert: string; readonly key: string; readonly ca: string },
  hello: Uint8Array,
): Promise<string> {
  const [host = "", port] = node.port.address.split(":");
  const [cert, key, ca] = [files.cert, files.key, files.ca].map((file) =>
    Deno.readTextFileSync(file)
  );
  return new Promise((resolve) => {
    let received = "";
    const socket = connectTls({ host, port: Number(port), cert, key, ca } as never, () => {
      socket.write(hello);
    });
    socket.on("data", (chunk: Uint8Array) => received += new TextDecoder().decode(chunk));
    socket.on("error", () => {});
    socket.on("close", () => resolve(received));
  });
}
