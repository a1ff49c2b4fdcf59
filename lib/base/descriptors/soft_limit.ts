/** Chooses the soft limit of open files. */

export type KernelLimits = {
  readonly soft: number;
  readonly hard: number;
  /** `kern.maxfilesperproc` of macOS, which holds whatever the other two say. */
  readonly perProcess: number | undefined;
  /** Returns false if the kernel refuses the limit. */
  trySetSoft(limit: number): boolean;
};

/** macOS usually has no hard limit. Its older versions refuse a soft limit above this one. */
const OPEN_MAX = 10_240;

/** Raises the soft limit as far as the kernel allows. Returns the limit that holds then. */
export function raiseSoftLimit(kernel: KernelLimits): number {
  const highest = Math.min(kernel.hard, kernel.perProcess ?? Infinity);
  if (kernel.soft >= highest) return highest;
  const candidates = [highest, OPEN_MAX].filter((limit) => limit > kernel.soft && limit <= highest);
  return candidates.find((limit) => kernel.trySetSoft(limit)) ?? kernel.soft;
}
