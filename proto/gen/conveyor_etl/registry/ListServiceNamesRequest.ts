// Original file: registry.proto

export interface ListServiceNamesRequest {
  /**
   * Part of the name, in any case. Empty selects all names.
   */
  "search"?: string;
  /**
   * Maximum number of items in the response, 1 to 1,000. 0 selects the default.
   */
  "limit"?: number;
  /**
   * `next` of the previous response.
   */
  "after"?: string;
  /**
   * Only names with an instance that is not healthy.
   */
  "only_unhealthy"?: boolean;
}

export interface ListServiceNamesRequest__Output {
  /**
   * Part of the name, in any case. Empty selects all names.
   */
  "search": string;
  /**
   * Maximum number of items in the response, 1 to 1,000. 0 selects the default.
   */
  "limit": number;
  /**
   * `next` of the previous response.
   */
  "after": string;
  /**
   * Only names with an instance that is not healthy.
   */
  "only_unhealthy": boolean;
}
