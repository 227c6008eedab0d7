# shellcheck shell=bash disable=SC2154,SC2034
# Sourced after lab.sh. The secrets of one cluster: a certificate authority with a certificate for each node and one for the
# client, and the key that the guards share.

month=$((30 * 24 * 3600))

make_tls() {
  local directory=$lab/tls node
  mkdir -p "$directory"
  openssl req -x509 -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -days 365 -subj "/CN=$cluster CA" \
    -addext 'keyUsage=critical,keyCertSign,cRLSign' -keyout "$directory/ca.key" -out "$directory/ca.pem" 2> /dev/null
  : > "$directory/index"
  for node in "${names[@]}" client; do
    certify "$node" $((3 * month))
  done
  (umask 077 && openssl rand -hex 32 > "$directory/cluster.key")
}

# certify NODE|client SECONDS: a new certificate that ends then; a node is a server to clients and a client to its peers.
certify() {
  local name=$1 directory=$lab/tls called=DNS:$1
  [ "$name" = client ] || called+=",DNS:$name.$zone,IP:${address[$name]%/*}"
  [ -z "${address6[$name]:-}" ] || called+=",IP:${address6[$name]%/*}"
  openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$directory/$name.key.new" 2> /dev/null
  chmod 400 "$directory/$name.key.new"
  [[ $name = client || -n ${loopback_net:-} ]] || chown "$((7400 + number["$name"]))" "$directory/$name.key.new"
  openssl req -new -key "$directory/$name.key.new" -subj "/CN=$name" -out "$directory/$name.csr"
  openssl ca -batch -notext -in "$directory/$name.csr" -out "$directory/$name.pem.new" \
    -startdate "$(utc $(($2 - 12 * month)))" -enddate "$(utc "$2")" -config <(authority "$directory" "$called") 2> /dev/null
  chmod 644 "$directory/$name.pem.new"
  mv "$directory/$name.key.new" "$directory/$name.key"
  mv "$directory/$name.pem.new" "$directory/$name.pem"
}

# utc SECONDS: so long from now, as openssl wants it.
utc() {
  date -u -d "@$(($(date +%s) + $1))" +%y%m%d%H%M%SZ
}

# authority DIRECTORY NAMES: what `openssl x509` cannot do is a certificate of less than a day.
authority() {
  cat <<CONF
[ca]
default_ca = authority
[authority]
database = $1/index
new_certs_dir = $1
certificate = $1/ca.pem
private_key = $1/ca.key
rand_serial = yes
unique_subject = no
default_md = sha256
policy = subject
x509_extensions = extensions
[subject]
commonName = supplied
[extensions]
basicConstraints = CA:FALSE
keyUsage = critical,digitalSignature
extendedKeyUsage = serverAuth,clientAuth
subjectAltName = $2
CONF
}
