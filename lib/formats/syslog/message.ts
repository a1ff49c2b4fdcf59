/** The fields of a syslog message. */

export type Parameters = Record<string, string | string[]>;

export type SyslogMessage = {
  readonly facility: string | null;
  readonly severity: string | null;
  readonly time: string | null;
  readonly host: string | null;
  readonly app: string | null;
  readonly process_id: string | null;
  readonly message_id: string | null;
  readonly structured_data: Readonly<Record<string, Parameters>> | null;
  readonly message: string;
};

export type Parts = Partial<SyslogMessage>;

export const FACILITIES: readonly string[] =
  ("kern user mail daemon auth syslog lpr news uucp cron authpriv ftp ntp audit " +
    "alert clock local0 local1 local2 local3 local4 local5 local6 local7").split(" ");
export const SEVERITIES: readonly string[] = "emerg alert crit err warning notice info debug".split(
  " ",
);
