// `verified_connections_long_test.ts` runs these tests, which need its network.

import "./postgres.ts";
import "./mysql.ts";
import "./mongodb.ts";
import "./kafka.ts";
