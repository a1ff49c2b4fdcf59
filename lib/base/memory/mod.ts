/**
 * memory: keeps the process below its memory limit.
 *
 * In:  the files of its cgroups; its resident memory; what requests are about to need.
 * Out: admissions and refusals; garbage collections near the limit.
 * Owns: the open limit files, and one function of the C library.
 * Never: needs a permission after `openProcessMemory`.
 */
export { findGrowthLimits } from "./growth_limits.ts";
export { freeMemoryForSteps, MemoryGuard } from "./memory_guard.ts";
export { memoryLimit, memoryUse, openProcessMemory } from "./process_memory.ts";
