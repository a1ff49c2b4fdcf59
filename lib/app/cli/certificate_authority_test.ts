import assert from "node:assert/strict";
import { CertificateAuthority } from "./certificate_authority.ts";
import {
  AuthorityKeyIdentifierExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
} from "@peculiar/x509";

Deno.test("a certificate names the key of its CA, and is valid for a clock that is hours behind", async () => {
  const now = Date.UTC(2030, 0, 1);
  const authority = await CertificateAuthority.create(now, 1);
  const issued = new X509Certificate((await authority.issueNode("a", now, 1)).cert);
  const key = new X509Certificate(authority.pem.cert).getExtension(SubjectKeyIdentifierExtension)!;
  assert.equal(issued.getExtension(AuthorityKeyIdentifierExtension)?.keyId, key.keyId);
  assert.ok(issued.notBefore.getTime() < now - 12 * 3_600_000);
});
