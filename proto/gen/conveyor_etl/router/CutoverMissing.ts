// Original file: router.proto

export interface CutoverMissing {
  /**
   * Such as "function public.f(integer)".
   */
  "name"?: string;
  /**
   * Can be empty.
   */
  "reason"?: string;
  "accepted"?: boolean;
  /**
   * Such as "routines".
   */
  "topic"?: string;
}

export interface CutoverMissing__Output {
  /**
   * Such as "function public.f(integer)".
   */
  "name": string;
  /**
   * Can be empty.
   */
  "reason": string;
  "accepted": boolean;
  /**
   * Such as "routines".
   */
  "topic": string;
}
