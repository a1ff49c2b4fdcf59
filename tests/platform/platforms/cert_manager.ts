/**
 * A substitute for cert-manager, which neither Debian nor conda-forge has. It defines the kinds, and
 * issues the certificates of a manifest once, with their names and usages.
 */
import { parseManifests } from "../../support/kubernetes.ts";
import { sh } from "../support/shell.ts";
import { applyObjects } from "./kubernetes.ts";

type CertificateSpec = {
  readonly secretName: string;
  readonly commonName: string;
  readonly isCA?: boolean;
  readonly dnsNames?: readonly string[];
  readonly ipAddresses?: readonly string[];
  readonly usages?: readonly string[];
  readonly issuerRef: { readonly name: string };
};

export async function issueCertificates(manifestFile: string): Promise<void> {
  await applyObjects(["Issuer", "Certificate"].map(definitionOf));
  await sh("kubectl wait crd --all --for=condition=Established");
  const objects = parseManifests(await Deno.readTextFile(manifestFile));
  const issuers = objects.filter(({ kind }) => kind === "Issuer");
  const cwd = await Deno.makeTempDir();
  for (const { spec } of objects.filter(({ kind }) => kind === "Certificate")) {
    const issuer = issuers.find(({ metadata }) => metadata.name === spec.issuerRef.name);
    await sh(issueScript(spec, issuer.spec.ca?.secretName), { cwd });
  }
}

function definitionOf(kind: string): object {
  const plural = `${kind.toLowerCase()}s`;
  const openAPIV3Schema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.cert-manager.io` },
    spec: {
      group: "cert-manager.io",
      scope: "Namespaced",
      names: { kind, plural },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  };
}

/** Without `ca`, the certificate is self-signed. */
function issueScript(spec: CertificateSpec, ca: string | undefined): string {
  const { secretName: name, isCA = false, dnsNames = [], ipAddresses = [], usages = [] } = spec;
  const extensions = {
    basicConstraints: [`CA:${isCA}`],
    keyUsage: [isCA ? "keyCertSign" : "digitalSignature"],
    extendedKeyUsage: usages.filter((it) => / auth$/.test(it)).map((it) => it.replace(" a", "A")),
    subjectAltName: [...dnsNames.map((it) => `DNS:${it}`), ...ipAddresses.map((it) => `IP:${it}`)],
  };
  const flags = Object.entries(extensions).filter(([, values]) => values.length > 0)
    .map(([extension, values]) => `-addext ${extension}=${values.join()}`);
  if (ca !== undefined) flags.push(`-CA ${ca}.crt -CAkey ${ca}.key`);
  return `openssl req -x509 -config /dev/null -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \
      -subj '/CN=${spec.commonName}' -keyout ${name}.key -out ${name}.crt ${flags.join(" ")}
    kubectl create secret generic ${name} --type=kubernetes.io/tls \
      --from-file=tls.crt=${name}.crt,tls.key=${name}.key,ca.crt=${ca ?? name}.crt`;
}
