/**
 * config: reads flags, environment variables and the settings file into one validated `Config`.
 *
 * All errors are reported together. The folder never throws on user input, and accesses neither the
 * process nor the disk.
 */
export { type Address, isHostName, isLoopback, isUnspecified, parseAddress } from "./address.ts";
export { type AlertFormatName, PAGERDUTY_URL } from "./alerts.ts";
export { closestMatch, didYouMean } from "./closest_match.ts";
export type { Config, DnsConfig } from "./config.ts";
export {
  type ConfigError,
  formatConfigError,
  formatConfigErrors,
  formatName,
  formatValue,
} from "./config_error.ts";
export { variableOf } from "./env.ts";
export { DEFAULT_CONFIG_FILE, type Flag, FLAGS } from "./flags.ts";
export { flagsHelp, formatColumns } from "./help.ts";
export { formatIp, type Ip, isInNetwork, isLoopbackIp, type Network, parseIp } from "./network.ts";
export { type FlagSyntax, formatFlag, parseFlags } from "./parse_flags.ts";
export { type Resolution, resolveConfig } from "./resolve.ts";
export { expectation, formatPath, issueMessage, valueAt, withoutValue } from "./issue_message.ts";
export { DEFAULT_HTTP_ADDR } from "./schema.ts";
export { SECTIONS, type Setting, SETTINGS } from "./settings.ts";
