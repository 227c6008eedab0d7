# shellcheck shell=bash
# Sourced. Commands that a script needs and the Debian packages that bring them.

# Every script reads this first, before any syntax that the Bash of macOS lacks.
case $OSTYPE in
  linux*) ;;
  *)
    echo "${0##*/}: FCI runs only on Linux, not on $OSTYPE; use a Linux virtual machine or container" >&2
    exit 1 ;;
esac

# need COMMAND:PACKAGE...: installs what is missing when it can, and says exactly what to install when it cannot.
need() {
  local missing=() pair path=$PATH:/usr/sbin:/sbin
  for pair in "$@"; do
    PATH=$path command -v "${pair%%:*}" > /dev/null || missing+=("${pair#*:}")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$(id -u)" != 0 ] || ! command -v apt-get > /dev/null; then
    echo "${0##*/}: missing programs; install the packages ${missing[*]} (on Debian: apt-get install ${missing[*]})" >&2
    return 1
  fi
  echo "installing ${missing[*]}"
  # Another script may be installing at the same time.
  local log apt_get=(apt-get install -y --no-install-recommends -o DPkg::Lock::Timeout=600 "${missing[@]}")
  log=$(mktemp)
  # The list may be older than the mirror, so a first failure is asked again with a fresh one.
  if ! DEBIAN_FRONTEND=noninteractive "${apt_get[@]}" < /dev/null > "$log" 2>&1 \
    && ! { apt-get update && DEBIAN_FRONTEND=noninteractive "${apt_get[@]}"; } < /dev/null >> "$log" 2>&1; then
    echo "${0##*/}: cannot install ${missing[*]}:" >&2
    tail -n 5 "$log" >&2
    rm -f "$log"
    return 1
  fi
  rm -f "$log"
}

jvm_directory=/usr/lib/jvm

# Prints the home of a JDK 25 or newer.
jdk25() {
  local home version
  for home in "${JAVA_HOME:-}" "$jvm_directory"/*; do
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$home/release" 2> /dev/null) || continue
    if [ "${version:-0}" -ge 25 ] && [ -x "$home/bin/javac" ]; then
      echo "$home"
      return 0
    fi
  done
  return 1
}

# Prints the command that installs a JDK 25 from the repositories that this machine already uses, if they have one.
jdk_install_command() {
  local package
  if command -v apt-get > /dev/null; then
    for package in openjdk-25-jdk-headless temurin-25-jdk; do
      case $(LC_ALL=C apt-cache policy "$package" 2> /dev/null) in
        *'Candidate: '[0-9]*) echo "apt-get install -y --no-install-recommends $package" && return ;;
      esac
    done
  elif command -v dnf > /dev/null; then
    for package in java-25-openjdk-devel temurin-25-jdk java-25-amazon-corretto-devel; do
      ! dnf -q info "$package" < /dev/null > /dev/null 2>&1 || { echo "dnf install -y $package" && return; }
    done
  fi
  return 1
}

# Installs a JDK 25 as root. Otherwise, or if no package is available, prints the commands to run and fails.
install_jdk() {
  local install output sudo='sudo ' architecture
  [ "$(id -u)" != 0 ] || sudo=
  # The package lists may be missing or out of date.
  if ! install=$(jdk_install_command) && [ -z "$sudo" ] && command -v apt-get > /dev/null; then
    apt-get update < /dev/null > /dev/null || echo "${0##*/}: apt-get update failed" >&2
    install=$(jdk_install_command) || install=
  fi
  if [ -n "$install" ] && [ -n "$sudo" ]; then
    printf '%s: FCI needs JDK 25 or newer. Install it, then try again:\n  sudo %s\n' "${0##*/}" "$install" >&2
    return 1
  elif [ -n "$install" ]; then
    echo "installing ${install##* }"
    ! output=$(DEBIAN_FRONTEND=noninteractive $install 2>&1 < /dev/null) || ! jdk25 > /dev/null || return 0
    echo "${0##*/}: '$install' did not install a JDK 25 under $jvm_directory:" >&2
    tail -n 5 <<< "$output" >&2
  else
    echo "${0##*/}: FCI needs JDK 25 or newer, and no package of it was found in this machine's repositories." >&2
  fi
  architecture=$(uname -m)
  printf '%s\n' "Set JAVA_HOME to such a JDK, or install Eclipse Temurin with these commands, then try again:" \
    "  curl -fL -o jdk25.tar.gz https://api.adoptium.net/v3/binary/latest/25/ga/linux/${architecture/x86_64/x64}/jdk/hotspot/normal/eclipse" \
    "  ${sudo}mkdir -p $jvm_directory" \
    "  ${sudo}tar --no-same-owner -xzf jdk25.tar.gz -C $jvm_directory" >&2
  return 1
}

# need_version NAME MINIMUM URL COMMAND...: installs nothing, because distributions have older versions.
need_version() {
  local name=$1 minimum=$2 url=$3 found=none
  shift 3
  [[ ! $("$@" 2> /dev/null) =~ [0-9]+(\.[0-9]+)+ ]] || found=${BASH_REMATCH[0]}
  [ "$found" != none ] && printf '%s\n' "$minimum" "$found" | sort -CV && return
  echo "${0##*/}: FCI needs $name $minimum or newer on the PATH (found: $found); get it from $url" >&2
  return 1
}

need_node() { need_version Node.js 26 https://nodejs.org/en/download node --version; }

need_build() {
  jdk25 > /dev/null || install_jdk || return 1
  JAVA_HOME=$(jdk25)
  JAVA_HOME=$JAVA_HOME need_version Maven 3.10 https://maven.apache.org/download.cgi mvn -B -v || return 1
  need python3:python3 || return 1
  MAVEN_OPTS="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Xms1g ${MAVEN_OPTS:-}"
  # The scripts select their own tests; see the profile in pom.xml.
  export JAVA_HOME MAVEN_OPTS FCI_SCRIPTS=true
}

need_linters() {
  need_node && need shellcheck:shellcheck flake8:flake8 mypy:mypy
}
