// Original file: checkpoint.proto

export interface ListSourcesRequest {
  /**
   * Maximum number of items in the response, 1 to 1,000. 0 selects the default.
   */
  "limit"?: number;
  /**
   * `next` of the previous response.
   */
  "after"?: string;
  /**
   * As in ListByNameRequest.
   */
  "name"?: string;
}

export interface ListSourcesRequest__Output {
  /**
   * Maximum number of items in the response, 1 to 1,000. 0 selects the default.
   */
  "limit": number;
  /**
   * `next` of the previous response.
   */
  "after": string;
  /**
   * As in ListByNameRequest.
   */
  "name": string;
}
