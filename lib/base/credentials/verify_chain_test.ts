import "reflect-metadata";
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import type { PeerCertificate } from "node:tls";
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  X509CertificateGenerator,
} from "@peculiar/x509";
import { TLS_LIMITS } from "../mod.ts";
import { explainTlsFailure } from "./tls_failure.ts";
import { VerifiedClients } from "./verified_clients.ts";
import {
  findChainError,
  findOverlookedError,
  type PeerChain,
  serverCheck,
} from "./verify_chain.ts";

const DAY_MS = 86_400_000;
const ecdsa = (namedCurve: string, hash: string) => ({ name: "ECDSA", namedCurve, hash });
const rsa = (name: string) => ({
  name,
  hash: "SHA-256",
  modulusLength: 2_048,
  publicExponent: Uint8Array.of(1, 0, 1),
  saltLength: 32,
});
const P256: Algorithm = ecdsa("P-256", "SHA-256");

type Issued = PeerChain & { readonly name: string; readonly key: CryptoKey; readonly pem: string };

async function issue(
  name: string,
  issuer?: Issued,
  { isCa = true, days = 1, algorithm = P256, usage = ExtendedKeyUsage.clientAuth } = {},
): Promise<Issued> {
  const keys = await crypto.subtle.generateKey(algorithm, true, [
    "sign",
    "verify",
  ]) as CryptoKeyPair;
  const certificate = await X509CertificateGenerator.create({
    subject: `CN=${name}`,
    issuer: `CN=${issuer?.name ?? name}`,
    notBefore: new Date(Date.now() - 2 * DAY_MS),
    notAfter: new Date(Date.now() + days * DAY_MS),
    signingAlgorithm: algorithm,
    signingKey: issuer?.key ?? keys.privateKey,
    publicKey: keys.publicKey,
    extensions: [
      new BasicConstraintsExtension(isCa),
      new ExtendedKeyUsageExtension([usage]),
    ],
  });
  const [raw, pem] = [Buffer.from(certificate.rawData), certificate.toString("pem")];
  return { name, key: keys.privateKey, raw, pem, issuerCertificate: issuer };
}

function check(chain: PeerChain, ...authorities: Issued[]): string {
  return findChainError(chain, authorities.map(({ pem }) => pem).join("\n"), "client")
    ?.message ?? "valid";
}

Deno.test("signatures of all common kinds are verified", async () => {
  const curves = [
    P256,
    ecdsa("P-256", "SHA-384"),
    ecdsa("P-384", "SHA-256"),
    ecdsa("P-384", "SHA-384"),
  ];
  for (
    const algorithm of [...curves, rsa("RSASSA-PKCS1-v1_5"), rsa("RSA-PSS"), { name: "Ed25519" }]
  ) {
    const [ca, namesake] = await Promise.all(
      [1, 2].map(() => issue("ca", undefined, { algorithm })),
    );
    const leaf = await issue("leaf", ca, { algorithm });
    assert.equal(check(leaf, namesake!, ca!), "valid", JSON.stringify(algorithm));
    assert.match(check(leaf, namesake!), /the CA has not signed it/);
  }
});

Deno.test("intermediate certificates must be current authorities, and not too many", async () => {
  const ca = await issue("ca");
  for (const options of [{ isCa: false }, { days: -1 }]) {
    assert.match(check(await issue("leaf", await issue("middle", ca, options)), ca), /not signed/);
  }
  let last = ca;
  for (let i = 0; i < TLS_LIMITS.chainCertificates; i++) last = await issue(`middle-${i}`, last);
  assert.equal(check(last, ca), "valid");
  assert.match(check(await issue("leaf", last), ca), /not signed/);
});

Deno.test("a root that has expired is not trusted, also after a full handshake", async () => {
  const ca = await issue("ca", undefined, { days: -1 });
  const leaf = await issue("leaf", ca);
  assert.match(check(leaf, ca), /its CA "CN=ca" is valid from/);
  assert.match(`${findOverlookedError(leaf, [new X509Certificate(ca.pem)])}`, /its CA/);
});

Deno.test("a resumed session counts under the CAs that were and still are trusted", async () => {
  const [old, added] = [await issue("old"), await issue("added")];
  const file = (...all: Issued[]) => all.map(({ pem }) => new X509Certificate(pem));
  const { raw } = await issue("leaf", old);
  const clients = new VerifiedClients();
  const namesUnder = (...all: Issued[]) =>
    clients.authoritiesOf(raw, file(...all)).map(({ subject }) => subject);
  assert.deepEqual(namesUnder(old), []);
  clients.add(raw, file(old));
  assert.deepEqual([namesUnder(added, old), namesUnder(added)], [["CN=old"], []]);
});

Deno.test("a certificate must be current and made for its side", async () => {
  const ca = await issue("ca");
  assert.match(check(await issue("leaf", ca, { days: -1 }), ca), /it is valid from/);
  assert.match(`${findChainError(ca, ca.pem, "server")}`, /not for a server/);
});

Deno.test("a real certificate in another encoding is refused: Deno would not ask for its key", async () => {
  const ca = await issue("ca");
  const { raw } = await issue("leaf", ca);
  const variants = [
    Buffer.from([...raw, 0, 0]),
    Buffer.from([0x30, 0x83, 0, ...raw.subarray(2)]),
    ...Array.from(raw, (byte, i) => Buffer.from(raw.with(i, byte ^ 1))),
  ];
  for (const raw of variants) assert.notEqual(check({ raw }, ca), "valid");
});

Deno.test("a real certificate in PEM format behind a forged one is refused", async () => {
  const ca = await issue("ca");
  const raw = Buffer.from(`0\0\n${(await issue("leaf", ca)).pem}\n`);
  assert.match(check({ raw }, ca), /it contains another certificate/);
});

Deno.test("no key of an untrusted certificate is parsed", async () => {
  const leaf = await issue("leaf", await issue("middle", await issue("other")));
  const [ca, { prototype }] = [await issue("ca"), X509Certificate];
  const original = Object.getOwnPropertyDescriptor(prototype, "publicKey")!;
  let count = 0;
  Object.defineProperty(prototype, "publicKey", { get: () => count++ });
  const result = check(leaf, ca);
  Object.defineProperty(prototype, "publicKey", original);
  assert.deepEqual([result, count], ["invalid client certificate: the CA has not signed it", 0]);
});

Deno.test("an unsupported signature is named, and no other CA is advised", async () => {
  const cases = [
    [ecdsa("P-521", "SHA-256"), /P-521 with SHA-256, which is not supported; replace it/],
    [{ ...rsa("RSA-PSS"), saltLength: 64 }, /RSA-PSS .* not supported; replace it/],
  ] as const;
  for (const [algorithm, expected] of cases) {
    const ca = await issue("ca", undefined, { algorithm });
    const reason = check(await issue("leaf", ca, { algorithm }), ca).replace("client", "server");
    const failure = explainTlsFailure(reason, "db", { ca: "tls.ca", pair: "tls.cert" });
    assert.match(failure?.message ?? reason, expected);
  }
});

Deno.test("the error for an IP address has the names of the certificate", async () => {
  const ca = await issue("ca", undefined, { usage: ExtendedKeyUsage.serverAuth });
  const server = await issue("db", ca, { isCa: false, usage: ExtendedKeyUsage.serverAuth });
  const peer = { ...server, subjectaltname: "DNS:db.test" } as unknown as PeerCertificate;
  assert.match(serverCheck(ca.pem)("127.0.0.1", peer)?.message ?? "", /altnames: DNS:db.test$/);
});
