# shellcheck shell=bash
# Sourced by each script of FileSystemCommandIT, which is process 1 of its own mount and pid namespaces.
set -eEu
trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR
export FCI_GROUP=orders FCI_RESOURCE=disk FCI_NODE=n1 FCI_TIMEOUT_MILLIS=30000
mount -t tmpfs tmpfs /run
mkdir /run/test
cd /run/test || exit
# As under systemd.
mount --make-shared /run
device=$PWD/link directory=$PWD/srv type=tmpfs options='' fsck=repair
loops=()
trap '[ ${#loops[@]} = 0 ] || { blockdev --setrw "${loops[@]}"; losetup --detach "${loops[@]}"; }' EXIT

image() { # TYPE
  type=$1
  truncate -s 320M image
  "mkfs.$type" -q image > /dev/null
}

disk() { # TYPE: a device that is named by a link
  image "$1"
  loop=$(losetup --find --show image)
  loops+=("$loop")
  ln -s "$loop" link
}

share() { # The directory "export" stands for the server. As with NFS, a forced unmount aborts the users' requests.
  mkdir export
  device=nas:/orders type=fuse.sshfs
  substitute mount "case \$* in *nas:/orders*)
    exec bindfs -o fsname=$device,subtype=sshfs $PWD/export $directory ;; esac
    exec /bin/mount \"\$@\""
}

fs() { # ACTION
  # A check right after the mount would do no I/O.
  [ "$1" != monitor ] || touch --no-create --date=-1minute /run/fci-file-system/*@*
  "$FILE_SYSTEM" "$1" "$device" "$directory" "$type" "$options" "$fsck"
}

refused() { # ACTION REASON
  if FCI_TIMEOUT_MILLIS=600 fs "$1" > said 2>&1; then return 1; fi
  cat said
  grep -q "^ocf-exit-reason:.*$2" said
}

not() { ! "$@"; }
mounted() { grep -qF " $PWD/$1 " "/proc/${2:-self}/mountinfo"; }
alive() { grep -qs '^State:.[^Z]' "/proc/$1/status"; }
unheld() { python3 -Sc 'import os, sys; os.open(sys.argv[1], os.O_EXCL)' "$loop"; }

legacy_mark() {
  mkdir -p /run/fci-file-system
  touch "/run/fci-file-system/$FCI_GROUP.$FCI_RESOURCE"
}

resident() { # SCRIPT [WRAPPER...]: returns when a process, $!, has run the script and sleeps
  mkfifo ready
  "${@:2}" sh -ec "$1; echo > $PWD/ready; exec sleep 1000" &
  read -r < ready
  rm ready
}

substitute() { # PROGRAM SCRIPT
  mkdir -p bin
  printf '#!/bin/sh\n%s\n' "$2" > "bin/$1"
  chmod +x "bin/$1"
  PATH=$PWD/bin:$PATH
}
