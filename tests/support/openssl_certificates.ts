// Certificates as people make them with `openssl`, valid and not.

import assert from "node:assert/strict";

const SCRIPT = `
key() { [ -f $1.key ] || openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out $1.key; }
# NAME COMMON_NAME FLAGS...
req() { n=$1 cn=$2; shift 2; key $n; openssl req -x509 -key $n.key -subj /CN=$cn -out $n.crt "$@"; }
# NAME COMMON_NAME CA EXTENSIONS DAYS. Without extensions, OpenSSL 3.0 makes version 1.
sign() {
  key $1
  printf "$4" > extensions
  openssl req -new -key $1.key -subj /CN=$2 |
    openssl x509 -req -CA $3.crt -CAkey $3.key -days \${5:-2} \${4:+-extfile extensions} -out $1.crt
}
names=subjectAltName=DNS:localhost,IP:127.0.0.1
authority=basicConstraints=critical,CA:TRUE
req ca ca; req twin ca; req self localhost; req self-twin localhost; req self-ip 127.0.0.1
req marked localhost -CA ca.crt -CAkey ca.key
req limited limited -addext 'nameConstraints=critical,permitted;DNS:example.test'
sign usual usual ca $names
sign cn localhost ca basicConstraints=CA:FALSE
sign ip localhost ca subjectAltName=IP:127.0.0.1
sign named localhost ca 'subjectAltName=DNS:*.example.test'
sign expired usual ca $names -1
sign client client ca "$names\\nextendedKeyUsage=clientAuth"
openssl genpkey -algorithm RSA -out v1-rsa.key
openssl genpkey -algorithm ED25519 -out v1-ed.key
openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384 -out v1-384.key
for n in v1 v1-rsa v1-ed v1-384; do sign $n localhost ca; done
sign v1-expired localhost ca '' -1
sign outside usual limited $names; sign v1-outside localhost limited
sign cn-outside localhost limited basicConstraints=CA:FALSE
sign middle middle ca $authority,pathlen:0; sign lower lower middle $authority
sign alone usual middle $names
sign chained usual middle $names; sign v1-chained localhost middle
sign deep usual lower $names; sign v1-deep localhost lower
sign by-leaf by-leaf cn $names; sign v1-by-leaf localhost usual
for n in chained v1-chained; do cat middle.crt >> $n.crt; done
for n in deep v1-deep; do cat lower.crt middle.crt >> $n.crt; done
cat cn.crt >> by-leaf.crt; cat usual.crt >> v1-by-leaf.crt
`;

/** Writes `NAME.crt` and `NAME.key` for each certificate of the script. */
export async function writeCertificates(dir: string): Promise<void> {
  const { success, stderr } = await new Deno.Command("sh", { args: ["-ec", SCRIPT], cwd: dir })
    .output();
  assert.ok(success, new TextDecoder().decode(stderr));
}
