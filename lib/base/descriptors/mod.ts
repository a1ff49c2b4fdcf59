/**
 * descriptors: raises the limit of open files, and tells the limit and the use.
 *
 * In:  the C library of Linux or macOS. Windows has no such limit.
 * Out: the limit; the number of open descriptors.
 * Owns: a few functions of the C library, and the open folder that lists the descriptors.
 * Never: needs a permission after `raiseDescriptorLimit` and `openDescriptorList`.
 */
export { countOpenDescriptors, openDescriptorList } from "./open_count.ts";
export { descriptorLimit, knownDescriptorLimit, raiseDescriptorLimit } from "./process_limit.ts";
