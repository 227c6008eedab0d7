# shellcheck shell=bash
# Sourced, after packages.sh. Parts of Debian releases, fetched once and kept in /var/cache/fci-test; each prints its path.
roots=/var/cache/fci-test

fetched() { # NAME MMDEBSTRAP-ARGUMENTS, with ARCHIVE where its path stands
  local archive=$roots/$1.tar
  shift
  if [ ! -e "$archive" ]; then
    need mmdebstrap:mmdebstrap 1>&2
    mkdir -p "$roots"
    mmdebstrap --quiet "${@/ARCHIVE/$archive.new.tar}" 1>&2 || return
    mv "$archive.new.tar" "$archive"
  fi
  echo "$archive"
}

# Small enough to be the initial RAM disk of an emulated machine.
debian_root() { # amd64|arm64
  local packages=iproute2,nftables,busybox
  if [ "$1" = amd64 ]; then
    packages+=,systemd,kmod,lvm2,e2fsprogs,nfs-kernel-server
    fetched bookworm-nfs-guest --variant=minbase --include="$packages" bookworm ARCHIVE
    return
  fi
  # Unpacked only, because configuring would need an emulator.
  packages+=,base-files,bash,dash,coreutils,diffutils,util-linux,bsdutils,mount,hostname,sed,grep,findutils,libc-bin
  fetched trixie-guest-arm64 --variant=extract --architectures=arm64 --skip=check/qemu \
    --include="$packages,systemd,openjdk-25-jre-headless" trixie ARCHIVE "deb http://deb.debian.org/debian trixie main"
}

# Only systemd and what FCI needs, from another suite: for what depends on the version of systemd.
systemd_root() ( # bookworm-backports|trixie
  set -e
  root=$roots/$1-systemd release=${1%-backports} mirror=http://deb.debian.org/debian
  packages=systemd-sysv/$1,systemd/$1,libsystemd0/$1,libsystemd-shared/$1,dbus,iproute2,nftables,busybox-static,procps
  mkdir -p "$roots"
  exec 9> "$root.lock"
  flock 9
  if [ ! -d "$root" ]; then
    fetched "$1-systemd" --variant=minbase --include="$packages" "$release" ARCHIVE "deb $mirror $release main" \
      "deb $mirror $release-backports main" > /dev/null
    rm -rf "$root.new"
    mkdir "$root.new"
    tar --numeric-owner -xf "$root.tar" -C "$root.new"
    mv "$root.new" "$root"
  fi
  echo "$root"
)

# A directory with the packages of an ordinary server. All machines share it as the read-only layer of their roots.
server_root() (
  set -e
  root=$roots/bookworm-server
  packages=systemd-sysv,dbus,libpam-systemd,iproute2,nftables,busybox-static,nginx-light,podman,crun,postgresql
  packages+=,mariadb-server,resource-agents,e2fsprogs,xfsprogs,btrfs-progs,procps,psmisc
  mkdir -p "$roots"
  exec 9> "$root.lock"
  flock 9
  if [ ! -d "$root" ]; then
    fetched bookworm-server --variant=minbase --include="$packages" bookworm ARCHIVE > /dev/null
    rm -rf "$root.new"
    mkdir "$root.new"
    tar --numeric-owner -xf "$root.tar" -C "$root.new"
    # Debian 12's crun fails on a host that forbids raising RLIMIT_MEMLOCK; runc does not need to raise it.
    fetched bookworm-runc --variant=extract --include=runc bookworm ARCHIVE > /dev/null
    tar -xf "$roots/bookworm-runc.tar" -C "$root.new" --wildcards './usr/*bin/runc'
    mv "$root.new" "$root"
  fi
  echo "$root"
)

# Unpacked only: what a kernel's package does to a machine that boots from a disk is not needed.
debian_kernel() { # SUITE ARCHITECTURE
  fetched "kernel-$1-$2" --variant=extract --architectures="$2" --skip=check/qemu --include="linux-image-cloud-$2" \
    "$1" ARCHIVE "deb http://deb.debian.org/debian $1 main"
}

# An archive with the files of these packages and of all that they need, for machines that reach no mirror.
debian_packages() { # NAME,...
  fetched "bookworm-packages-$1" --variant=extract --include="$1" --skip=essential/unlink,cleanup/apt/cache \
    bookworm ARCHIVE
}
