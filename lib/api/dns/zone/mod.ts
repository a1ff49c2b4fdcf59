/**
 * The zone `conveyor`: DNS packets, and the answers that follow from the registered services.
 *
 * In:  the bytes of a query; the table of services; the addresses of their host names; a random number.
 * Out: the bytes of a response; warnings about services that DNS cannot list.
 * Owns: a cache of encoded records, which it checks against the table for every query.
 * Never: throws on a packet, resolves a name, or reads all services.
 */
export { type HostAddresses, hostOf, parseHost } from "./hosts.ts";
export { findProblems, type Problem } from "./problems.ts";
export { type DropReason, parseQuery, type Query } from "./query.ts";
export { type Answer, encodeResponse, type Rcode, RCODES, type Transport } from "./response.ts";
export { findRefusal, Zone } from "./zone.ts";
