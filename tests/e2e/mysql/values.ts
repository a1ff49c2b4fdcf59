/** Columns with hard values: the type, a literal, and the JSON that every source has to give. */
export function hardValues(
  flavor: string,
): (readonly [type: string, literal: string, json: string])[] {
  const json =
    `{"a": [1, -2, 70000, 1.0, 1e20, 0.00001, 18446744073709551615, true, null], "bb": "ä\\n😀"}`;
  return [
    ["year", "0", "0"],
    ["bit(64)", "18446744073709551615", "18446744073709551615"],
    ["bigint unsigned", "18446744073709551615", "18446744073709551615"],
    ["bigint", "-9223372036854775808", "-9223372036854775808"],
    ["year", "2155", "2155"],
    ["mediumint", "-8388608", "-8388608"],
    ["int(8) zerofill", "4294967295", "4294967295"],
    ["smallint(5) zerofill", "7", "7"],
    ["tinyint(1)", "2", "2"],
    ["bit(9)", "257", "257"],
    [
      "decimal(65,30)",
      `-${"9".repeat(35)}.${"0".repeat(29)}1`,
      `-${"9".repeat(35)}.${"0".repeat(29)}1`,
    ],
    ["decimal(4,4)", "0.012", "0.0120"],
    ["decimal(10,0)", "0", "0"],
    ["float", "16777216", "16777216"],
    ["float", "0.1234567", "0.1234567"],
    ["double", "0.30000000000000004", "0.30000000000000004"],
    ["double", "1e300", "1e+300"],
    ["date", "'0000-00-00'", '"0000-00-00"'],
    ["date", "'2021-00-00'", '"2021-00-00"'],
    ["time", "'-838:59:59'", '"-838:59:59"'],
    ["time(1)", "'-00:00:01.5'", '"-00:00:01.5"'],
    ["time(6)", "'12:00:00.000001'", '"12:00:00.000001"'],
    ["datetime", "'9999-12-31 23:59:50'", '"9999-12-31T23:59:50"'],
    ["datetime(3)", "'2026-03-01 12:00:00.12'", '"2026-03-01T12:00:00.12"'],
    ["timestamp(6) null", "'2026-03-01 07:00:00.123456'", '"2026-03-01T12:00:00.123456+00:00"'],
    ["double", "100", "100"],
    ["double", "-1.9175821681980508e-10", "-1.9175821681980508e-10"],
    ["double", "-1.7976931348623157e308", "-1.7976931348623157e+308"],
    ["point", "point(1, 2)", '"\\\\x000000000101000000000000000000f03f0000000000000040"'],
    ...flavor === "MySQL"
      ? [
        ["vector(2)", "x'0000803f00000040'", '"\\\\x0000803f00000040"'] as const,
        [
          "json",
          "json_array(1.10, date '2026-03-01', time '-01:02:03', timestamp '2026-03-01 12:00:00.5', x'00', 1e15, 1e-16)",
          '[1.10, "2026-03-01", "-01:02:03.000000", "2026-03-01 12:00:00.500000", "base64:type15:AA==", 1e15, 1e-16]',
        ] as const,
      ]
      : [
        [
          "uuid",
          "'123e4567-e89b-12d3-a456-426614174000'",
          '"123e4567-e89b-12d3-a456-426614174000"',
        ] as const,
        ["inet6", "'2001:db8:0:1::'", '"2001:db8:0:1::"'] as const,
        ["inet4", "'10.0.0.0'", '"10.0.0.0"'] as const,
      ],
    ["enum('a', 'b''😀') character set utf8mb4", "2", '"b\'😀"'],
    ["set('a', 'ä', 'c') character set latin1", "'c,ä'", '"ä,c"'],
    ["char(100) character set utf8mb4", "'😀 '", '"😀"'],
    ["varchar(9) character set latin1", "concat('€', _latin1 x'81')", '"€\u0081"'],
    ["varchar(9) character set sjis", "'日本'", '"日本"'],
    ["text character set utf16", "'a😀'", '"a😀"'],
    ["binary(3)", "x'01'", '"\\\\x010000"'],
    ["blob", "x'00ff'", '"\\\\x00ff"'],
    ["json", `'${json.replaceAll("\\", "\\\\")}'`, json],
    ["json", "'null'", "null"],
    ["varchar(9)", "null", "null"],
    ["enum('page', 'file') character set binary", "'page'", '"page"'],
    ["set('red', 'blue') character set binary", "'red,blue'", '"red,blue"'],
    ["set('red', 'blue') character set utf16", "'red,blue'", '"red,blue"'],
    ["set('red', 'blue') character set utf32", "'red,blue'", '"red,blue"'],
    ...flavor === "MySQL" ? [] : [
      ["timestamp(3) null", "'1969-12-31 19:00:00.5'", '"1970-01-01T00:00:00.5+00:00"'] as const,
    ],
  ];
}

/** Makes the table with one row, in a session whose zone is -05:00. Returns its payload for a value of `n`. */
export async function createHardRow(
  run: (statements: string) => Promise<unknown>,
  table: string,
  values: ReturnType<typeof hardValues>,
): Promise<(n: number) => string> {
  await run(`set sql_mode = '', time_zone = '-05:00';
    create table ${table} (id int primary key, n int, ${
    values.map(([type], i) => `c${i} ${type}`)
  });
    insert into ${table} values (1, 0, ${values.map(([, literal]) => literal)})`);
  return (n) => `{"id":1,"n":${n},${values.map(([, , json], i) => `"c${i}":${json}`)}}`;
}
