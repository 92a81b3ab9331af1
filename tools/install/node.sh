# shellcheck shell=bash
# Checks Node and git, installs the npm packages and builds the program. Requires say.sh, and the folder of the
# repository in `root`.
: "${root:?}"

readonly NODE_MAJOR_MIN=26

require_node_and_git() {
  local version
  version=$(node --version 2>/dev/null) || version=
  if [[ ! $version =~ ^v([0-9]+)\. ]]; then
    print_error "Node.js is missing: install Node $NODE_MAJOR_MIN or newer (https://nodejs.org), then run this command again."
    return 1
  fi
  if ((BASH_REMATCH[1] < NODE_MAJOR_MIN)); then
    print_error "Node.js $version is too old: install Node $NODE_MAJOR_MIN or newer (https://nodejs.org), then run this command again."
    return 1
  fi
  if ! command -v npm >/dev/null; then
    print_error "npm is missing: install it (Debian, Ubuntu: apt-get install npm), then run this command again."
    return 1
  fi
  if ! command -v git >/dev/null; then
    print_error "git is missing: install it (Debian, Ubuntu: apt-get install git), then run this command again."
    return 1
  fi
}

# Installs the npm packages if package-lock.json has changed or the last installation was interrupted: npm writes
# node_modules/.package-lock.json last. CI always installs them again.
install_node_modules() {
  local installed=$root/node_modules/.package-lock.json
  if [[ -z ${CI:-} && -e $installed && ! $root/package-lock.json -nt $installed ]]; then
    return 0
  fi
  say "Installing the npm packages (npm ci)."
  if ! (cd "$root" && npm ci --no-progress --loglevel=error </dev/null); then
    print_error "npm ci failed: fix the errors above (is the package registry reachable?), then run this command again."
    return 1
  fi
}

# Builds the program if it is outdated, so that commands start faster. Without a build, commands run from source.
build_program() {
  if ! (cd "$root" && npm run --silent prepare </dev/null >/dev/null 2>&1); then
    say "The build failed, so commands run from source, which is slower. To see the error, run: npm run build"
  fi
}
