/**
 * Recognizes a credential in a setting of a service, by its name or by the form of its value. A match blocks a stored
 * pipeline, so an ambiguous value counts only if it looks like a password.
 */
import { passwordsIn } from "../../base/mod.ts";

// The patterns of names apply to the result of `toWords`.
const PASSWORD_NAME = /(password|passwd|passphrase)$|(^| )pwd$/;
/** `pass` is also a word of its own, as in `first_pass`. */
const PASS_OF_LOGIN =
  /(^| )(db|database|user|admin|root|auth|login|key|store|keystore|truststore|sasl|smtp|mail|imap|s?ftp|ssh|ldap|bind|pg|postgres|mysql|mongo|redis|amqp|rabbitmq|mqtt|kafka) ?(pass|pw)$/;
const CREDENTIAL_NAME = /(secret|token|authorization|(api|access|private|secret) ?key)$/;
/** Credentials of any length. Other names can be settings, such as `pad_token` or `tls_secret`. */
const CERTAIN_NAME =
  /^secret$|(client|api|app|consumer|jwt|hmac|signing|shared|webhook) ?secret$|(api|access|auth|bearer|refresh) ?token$|(api|secret) ?key$/;
const CURSOR_NAME = /(page|next|continuation|skip|sync|delta) ?token$/;
/** Says what to do with a password, as in `hash_password: sha256`. */
const ACTION_NAME = /^(mask|hash|redact|hide|remove|drop|strip|require|has|is|use|min|max) pass/;
/** The names within such a setting are fields of records, as in `rename: { password: pw }`. */
const FIELDS_NAME = /(^| )(fields|columns|renames?|mappings?|masks?|redact|rules|types|schema)$/;

const FLAG = /^(|true|false|null|none|yes|no|on|off|0|1)$/i;
/** What the service fills in: `${X}`, `$X`, `$1`, `{{x}}`, `{x}`, `<x>`, `%s`, `%(x)s`, `%X%`, `?`, `:x` or `@x`. */
const PLACEHOLDER =
  /^([$#]\{.*\}|\$\(\w+\)|\$([A-Z_]+|\d{1,2})|\{\{.*\}\}|\{[a-zA-Z_.]*\}|\{\d\}|<[^<>]+>|%(\(\w+\))?s|%[A-Z_]+%|\?|[:@][a-z_]+)$/;
/** Shorter values of a name such as `token` are often settings. */
const MIN_CREDENTIAL_CHARS = 8;
const MIN_PASSWORD_CHARS = 6;
const MIN_GENERATED_CHARS = 16;

/** Also within a text, or after a prefix such as `jdbc:`. SQL Server has its parameters after a `;`. */
const URL_IN_TEXT = /(?<![a-z0-9+.-])[a-z][a-z0-9+.-]*:\/\/[^\s;"']+/gi;
/** The logins of Go's MySQL driver and of Oracle's JDBC driver. */
const DRIVER_LOGINS: readonly RegExp[] = [
  /^[\w.-]*:(?!\/\/)(\S+)@(?:(?:tcp[46]?|unix)\(|\/)/,
  /^jdbc:oracle:\w+:[^\s/@]+\/(\S+)@/i,
];
/** `name=value`, as in the connection strings of libpq, ADO.NET, ODBC and JAAS. A comparison with `==` is none. */
const PAIR =
  /(?<=^|[\s;,&?])([\w.-]+) *=(?![=~>]) *(?:"([^"]*)"|'([^']*)'|(\$?\{\{?[^{}]*\}\}?|(?![\w.-]+ *=[^=\s;])[^\s;,&]+|(?<==)[^\s;,&]*))/g;
/** Shows that the pairs describe a connection. `id` and `source` end `User Id` and `Data Source`. */
const CONNECTION_NAME =
  /^(host|hostaddr|server|source|driver|dsn|endpoint|dbname|database|user|user ?name|uid|id|client id|account name)$/;
/** Secrets in the connection strings of Azure. */
const AZURE_KEY_NAME = /^(account|shared access) key$/;
const QUOTED = /"[^"]*"|'[^']*'/g;
const SQL_KEYWORD = /(^|\s)(select|update|set|where|and|or|on)\s/i;

/** `names` lead to the value, from the name of the setting on. */
export function isSecretSetting(names: readonly string[], value: string): boolean {
  const words = names.map(toWords);
  const isAboutFields = words.some((it) => FIELDS_NAME.test(it));
  const isLiteral = isAboutFields ? looksGenerated : isWrittenOut;
  return (isSecretField(words.at(-1) ?? "", value) && isLiteral(value)) ||
    findLoginPasswords(value).some(isWrittenOut) ||
    findPairSecrets(value).some(isLiteral);
}

function isSecretField(name: string, value: string): boolean {
  if (ACTION_NAME.test(name)) return looksGenerated(value);
  if (PASSWORD_NAME.test(name) || PASS_OF_LOGIN.test(name) || CERTAIN_NAME.test(name)) return true;
  if (name === "pass" || name === "pw") return looksLikePassword(value);
  if (name.endsWith(" pass")) return looksGenerated(value);
  if (!CREDENTIAL_NAME.test(name) || CURSOR_NAME.test(name)) return false;
  return value.length >= MIN_CREDENTIAL_CHARS || looksLikePassword(value);
}

function findLoginPasswords(text: string): string[] {
  const urls = [text, ...text.match(URL_IN_TEXT) ?? []];
  return [
    ...urls.flatMap(passwordsIn),
    ...DRIVER_LOGINS.flatMap((login) => login.exec(text)?.[1] ?? []),
  ];
}

function findPairSecrets(text: string): string[] {
  if (SQL_KEYWORD.test(text.replaceAll(QUOTED, ""))) return [];
  const pairs = Array.from(text.matchAll(PAIR), ([, name = "", double, single, bare]) => ({
    name: toWords(name),
    value: double ?? single ?? bare ?? "",
  }));
  const isConnection = /^jdbc:/i.test(text) || pairs.some(({ name }) => CONNECTION_NAME.test(name));
  return pairs
    .filter(({ name, value }) => isSecretField(name, value) || AZURE_KEY_NAME.test(name))
    .map(({ value }) => value)
    .filter((value) => isConnection || looksLikePassword(value));
}

/** `dbPass`, `DB_PASS` and `db.pass` become `db pass`. */
function toWords(name: string): string {
  return name.replaceAll(/(?<=[a-z0-9])(?=[A-Z])|[-_.\s]+/g, " ").trim().toLowerCase();
}

function isWrittenOut(value: string): boolean {
  return !FLAG.test(value) && !PLACEHOLDER.test(value);
}

/** A value looks like a password if it is one word with a letter and a digit, and calls no function. */
function looksLikePassword(value: string): boolean {
  return value.length >= MIN_PASSWORD_CHARS && /\d/.test(value) && /[a-z]/i.test(value) &&
    !/\s|^\w+\(/.test(value) && isWrittenOut(value);
}

/** A generated secret is long, and is not made of words, as the field name `password_sha256_hex` is. */
function looksGenerated(value: string): boolean {
  return value.length >= MIN_GENERATED_CHARS && looksLikePassword(value) &&
    !/^[a-z]+\d*([-_.][a-z]+\d*)+$/.test(value);
}
