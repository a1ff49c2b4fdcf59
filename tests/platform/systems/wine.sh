#!/bin/sh
# Runs Deno for Windows under Wine: wine.sh WINE_ROOT DIR ARGUMENT...
# DIR/c is the drive C:, with the folders deno and clone. The caller provides namespaces for mounts
# and processes, so that both end with this script.
set -eu

if [ "$1" != --inside ]; then
  root=$1
  dir=$2
  shift 2
  mount --rbind /dev "$root/dev"
  mount --rbind /sys "$root/sys"
  mount -t proc proc "$root/proc"
  mount -t tmpfs tmpfs "$root/tmp"
  mount --bind "$dir" "$root/mnt"
  mount --bind /etc/resolv.conf "$root/etc/resolv.conf"
  cp "$0" "$dir/wine.sh"
  cp "${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}" "$dir/c/certificates.crt"
  exec env -i PATH=/usr/sbin:/usr/bin:/usr/lib/wine chroot "$root" sh /mnt/wine.sh --inside "$@"
fi

shift
export HOME=/mnt LC_ALL=C.UTF-8 NO_COLOR=1 DENO_NO_UPDATE_CHECK=1 DENO_CERT='C:\certificates.crt'
export WINEPREFIX=/mnt/prefix WINEPATH='C:\deno' WINEDEBUG=-all WINEDLLOVERRIDES='mscoree=;mshtml='
mkdir -p /mnt/d "$WINEPREFIX/dosdevices/unc/localhost/share"
mv /mnt/c "$WINEPREFIX/drive_c"
ln -s ../drive_c "$WINEPREFIX/dosdevices/c:"
ln -s /mnt/d "$WINEPREFIX/dosdevices/d:"
ln -s / "$WINEPREFIX/dosdevices/z:"
# The services of Wine keep their output open.
wineserver -p > /dev/null 2>&1
wine64 wineboot -i > /dev/null 2>&1
cd "$WINEPREFIX/drive_c/clone"
wine64 'C:\deno\deno.exe' "$@"
