/** By itself, `fetch` knows neither the authorities of `SSL_CERT_FILE` nor those of the system. */
import { type Authorities, readDefaultAuthorities } from "./authorities.ts";

let current: { readonly authorities: Authorities; readonly client: Deno.HttpClient } | undefined;

/** Returns a client that accepts the default authorities. Each call reads their files. All callers share its connections. */
export function readFetchClient(): Deno.HttpClient {
  const authorities = readDefaultAuthorities();
  if (current?.authorities !== authorities) {
    current = { authorities, client: createClient(authorities.certificates.map(String)) };
  }
  return current.client;
}

/** Deno refuses all certificates for one that it cannot use, so this leaves out only that one. */
function createClient(caCerts: string[]): Deno.HttpClient {
  return tryCreateClient(caCerts) ?? Deno.createHttpClient({ caCerts: caCerts.filter(isUsable) });
}

function isUsable(pem: string): boolean {
  const client = tryCreateClient([pem]);
  client?.close();
  return client !== undefined;
}

function tryCreateClient(caCerts: string[]): Deno.HttpClient | undefined {
  try {
    return Deno.createHttpClient({ caCerts });
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return undefined;
  }
}
