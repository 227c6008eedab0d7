#!/bin/sh
# A driver program whose state is files in the directory $1. It appends each call to the file "calls".
# The call waits while "VERB.hold" exists, and then fails with the status in "VERB.exit", if that exists.
set -eu
cd "$1"
shift

put() {
  echo "$1 $2" > "$1.new"
  mv "$1.new" "$1.status"
}

# The file "once" replaces the next status.
[ "$1" != status ] || [ ! -e once ] || { mv once printed && exec cat printed; }
[ "$1" != status ] || exec cat ./*.status
echo "${FCI_TERM:-} $FCI_SECRET" > "$1.environment"
echo $$ > "$1.pid"
echo "$*" >> calls
while [ -e "$1.hold" ]; do sleep 0.05; done
[ ! -e "$1.exit" ] || exit "$(cat "$1.exit")"
case $1 in
  adopt) put id "adopted$$" ;;
  rebuild) rm -f follow.exit && put id "rebuilt$$" ;;
  promote) put role primary ;;
  demote) put role standby ;;
esac
