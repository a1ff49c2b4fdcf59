/**
 * dns: answers DNS queries for the registered services, over UDP and TCP.
 *
 * In:  packets of resolvers; linearizable reads of the control plane.
 * Out: responses, their counts, and warnings about services that DNS cannot list.
 * Owns: its two sockets, their connections, one watch of services, and the addresses of registered host names.
 * Never: resolves other names, changes the state, or answers without a majority unless `dns.allow_stale` is set.
 */
export { type DnsServer, startDnsServer } from "./server.ts";
