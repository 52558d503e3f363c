#!/bin/sh
# Runs the Dovecot that is unpacked in the folder $1 with the file dovecot.conf in the folder $2. Dovecot loads its modules
# only from /usr/lib/dovecot, so this must run in a mount namespace of its own, where it adds that folder to /usr/lib.
set -eu
mkdir "$2/system" "$2/view" "$2/view/dovecot"
mount --rbind /usr/lib "$2/system"
for entry in "$2"/system/*; do
    [ "${entry##*/}" = dovecot ] || ln -s "$entry" "$2/view"
done
mount --bind "$1/usr/lib/dovecot" "$2/view/dovecot"
mount --rbind "$2/view" /usr/lib
exec "$1/usr/bin/doveconf" -f service=master -m master -c "$2/dovecot.conf" -e "$1/usr/sbin/dovecot" -F -c "$2/dovecot.conf"
