// Certificates for tests: one CA per process, and one that is not trusted.

import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { CertificateAuthority, type KeyPair } from "../../lib/app/cli/certificate_authority.ts";
import { type ChannelSecurity, tlsChannel } from "../../lib/base/credentials/channel.ts";
import {
  type Certificates,
  openCertificates,
  type Reloaded,
} from "../../lib/base/credentials/mod.ts";
import { systemClock, systemTimers } from "../../lib/base/system.ts";
import { silentLogger } from "../../lib/base/telemetry/mod.ts";

const DAYS = 30;

/** Paths of the PEM files of one owner. */
export type CertificatePaths = { readonly cert: string; readonly key: string; readonly ca: string };

/** A CA that writes certificates into a directory. */
export class TestAuthority {
  private constructor(private readonly dir: string, readonly authority: CertificateAuthority) {}

  static async create(dir: string): Promise<TestAuthority> {
    const authority = await CertificateAuthority.create(Date.now(), DAYS);
    await Deno.mkdir(dir, { recursive: true });
    await Deno.writeTextFile(join(dir, "ca.crt"), authority.pem.cert);
    return new TestAuthority(dir, authority);
  }

  /** `days` may be negative. */
  async node(host: string, days = DAYS): Promise<CertificatePaths> {
    return await this.#save(host, await this.authority.issueNode(host, Date.now(), days));
  }

  async client(name: string, days = DAYS): Promise<CertificatePaths> {
    return await this.#save(name, await this.authority.issueClient(name, Date.now(), days));
  }

  async #save(name: string, { cert, key }: KeyPair): Promise<CertificatePaths> {
    const path = (extension: string) => join(this.dir, `${name}.${extension}`);
    await Deno.writeTextFile(path("key"), key);
    await Deno.writeTextFile(path("crt"), cert);
    return { cert: path("crt"), key: path("key"), ca: join(this.dir, "ca.crt") };
  }
}

/** The flags of a node that uses the files. */
export function tlsFlags({ cert, key, ca }: CertificatePaths): string[] {
  return ["--tls-cert", cert, "--tls-key", key, "--tls-ca", ca];
}

/** Connects to `host` as the owner of the files. */
export function clientSecurity(host: string, { cert, key, ca }: CertificatePaths): ChannelSecurity {
  const [certPem, keyPem, caPem] = [cert, key, ca].map((path) =>
    Buffer.from(Deno.readFileSync(path))
  );
  return tlsChannel(host, { ca: caPem!, cert: certPem, key: keyPem });
}

/** Reads the files as a node does. The caller stops it. */
export function openTestCertificates(files: CertificatePaths): Reloaded<Certificates> {
  const options = { clock: systemClock, timers: systemTimers, logger: silentLogger() };
  return openCertificates(files, options);
}
