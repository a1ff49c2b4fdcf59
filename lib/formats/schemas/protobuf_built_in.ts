/** Confluent's serializers know these files, so schemas do not refer to them. protobufjs has those of `google/protobuf`. */

/** Numbered from 1, in their order. */
function numbered(declarations: string): string {
  return declarations.split(", ").map((it, i) => `${it} = ${i + 1};`).join(" ");
}

function message(name: string, fields: string, rest = ""): string {
  return `message ${name} { ${numbered(fields)} ${rest} }`;
}

function enumeration(name: string, zero: string, values: string): string {
  return `enum ${name} { ${zero}_UNSPECIFIED = 0; ${numbered(values)} }`;
}

function importing(name: string, declarations: string): string {
  return `import "google/protobuf/${name}.proto"; ${declarations}`;
}

const DAY = "int32 year, int32 month, int32 day";
const TIME = "int32 hours, int32 minutes, int32 seconds, int32 nanos";

const FILES: Readonly<Record<string, string>> = {
  "confluent/type/decimal": message("Decimal", "bytes value, uint32 precision, int32 scale"),
  "confluent/type/variant": message("Variant", "bytes metadata, bytes value"),
  "confluent/meta": message("Rule", "string name, string doc, string expr, string sql") +
    message(
      "Meta",
      "string doc, map<string,string> params, repeated string tags, repeated Rule rules",
    ),
  "google/type/calendar_period": enumeration(
    "CalendarPeriod",
    "CALENDAR_PERIOD",
    "DAY, WEEK, FORTNIGHT, MONTH, QUARTER, HALF, YEAR",
  ),
  "google/type/color": importing(
    "wrappers",
    message("Color", "float red, float green, float blue, google.protobuf.FloatValue alpha"),
  ),
  "google/type/date": message("Date", DAY),
  "google/type/datetime": importing(
    "duration",
    message("TimeZone", "string id, string version") + message(
      "DateTime",
      `${DAY}, ${TIME}`,
      "oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }",
    ),
  ),
  "google/type/dayofweek": enumeration(
    "DayOfWeek",
    "DAY_OF_WEEK",
    "MONDAY, TUESDAY, WEDNESDAY, THURSDAY, FRIDAY, SATURDAY, SUNDAY",
  ),
  "google/type/decimal": message("Decimal", "string value"),
  "google/type/expr": message(
    "Expr",
    "string expression, string title, string description, string location",
  ),
  "google/type/fraction": message("Fraction", "int64 numerator, int64 denominator"),
  "google/type/interval": importing(
    "timestamp",
    message("Interval", "google.protobuf.Timestamp start_time, google.protobuf.Timestamp end_time"),
  ),
  "google/type/latlng": message("LatLng", "double latitude, double longitude"),
  "google/type/money": message("Money", "string currency_code, int64 units, int32 nanos"),
  "google/type/month": enumeration(
    "Month",
    "MONTH",
    "JANUARY, FEBRUARY, MARCH, APRIL, MAY, JUNE, JULY, AUGUST, SEPTEMBER, OCTOBER, NOVEMBER, DECEMBER",
  ),
  "google/type/phone_number": `message PhoneNumber {
    ${message("ShortCode", "string region_code, string number")}
    oneof kind { ${numbered("string e164_number, ShortCode short_code")} }
    string extension = 3;
  }`,
  "google/type/postal_address": message(
    "PostalAddress",
    "int32 revision, string region_code, string language_code, string postal_code, " +
      "string sorting_code, string administrative_area, string locality, string sublocality, " +
      "repeated string address_lines, repeated string recipients, string organization",
  ),
  "google/type/quaternion": message("Quaternion", "double x, double y, double z, double w"),
  "google/type/timeofday": message("TimeOfDay", TIME),
};

/** By the path of their import. The package is the folder. */
export const BUILT_IN: ReadonlyMap<string, string> = new Map(
  Object.entries(FILES).map(([path, declarations]) => [
    `${path}.proto`,
    `syntax = "proto3"; package ${path.split("/").slice(0, -1).join(".")}; ${declarations}`,
  ]),
);
