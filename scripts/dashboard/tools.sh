# shellcheck shell=bash disable=SC2034
# Sourced in the repository's root.

# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

dashboard=ratis-server/src/main/resources/dashboard
modules=scripts/dashboard/node_modules

# Installs the versions in package-lock.json, unless they are installed.
need_dashboard_tools() {
  need_node
  cmp -s scripts/dashboard/package-lock.json "$modules/.installed" && return
  npm ci --prefix scripts/dashboard --ignore-scripts --no-audit --no-fund --loglevel=error > /dev/null
  cp scripts/dashboard/package-lock.json "$modules/.installed"
}

# copy_module FROM TO. The content security policy allows no import map, so imports must be paths.
copy_module() {
  sed -e 's|from"preact"|from"./preact.js"|' -e '/^\/\/# sourceMappingURL=/d' -e '/^\/\*! For license information/d' "$modules/$1" > "$2"
}

# copy_libraries DIRECTORY: writes the libraries that the dashboard ships, with their versions and licences.
copy_libraries() {
  local package
  copy_module preact/dist/preact.mjs "$1/preact.js"
  copy_module preact/hooks/dist/hooks.mjs "$1/hooks.js"
  copy_module htm/dist/htm.mjs "$1/htm.js"
  copy_module @dagrejs/dagre/dist/dagre.esm.js "$1/dagre.js"
  # The bundle of dagre includes graphlib.
  for package in preact htm @dagrejs/dagre @dagrejs/graphlib; do
    node -p "const p = require('./$modules/$package/package.json'); p.name + ' ' + p.version + ' (' + p.license + ')\n'"
    cat "$modules/$package/LICENSE"
    echo
  done > "$1/LICENSES.txt"
}
