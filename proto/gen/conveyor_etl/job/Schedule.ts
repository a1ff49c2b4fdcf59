// Original file: job.proto

export interface Schedule {
  "cron"?: string;
  /**
   * An IANA name; UTC if empty.
   */
  "time_zone"?: string;
}

export interface Schedule__Output {
  "cron": string;
  /**
   * An IANA name; UTC if empty.
   */
  "time_zone": string;
}
