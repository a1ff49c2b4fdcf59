/**
 * Keeps the ports of a node alive, and their connections below the limit of file descriptors.
 *
 * In:  servers that listen; the limit of descriptors.
 * Out: whether a port has too many connections; the ports that are dead.
 * Owns: the timer of the checks. The servers stay with their callers, who close them after `stop`.
 * Never: reads from a connection, or closes one of a client.
 */
export { type PortName, Ports, type PortShare, type PortStatus } from "./ports.ts";
