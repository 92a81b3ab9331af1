# shellcheck shell=bash
# Installs missing packages of the distribution. Requires say.sh, and the folder of the repository in `root`.
# The functions only find missing packages. tools/install/apt-as-root installs them as root.
: "${root:?}"

# Exit code of install_distribution_packages without root or without apt-get. ./test then continues without the lab.
readonly NOT_PERMITTED=3

# Prints "PACKAGE[,ALTERNATIVE...] COMMAND" for each entry of demo.list and packages.list, or of the list in `packages_list`.
list_packages() {
  local alternatives command _ lists=("$root/tools/install/demo.list" "$root/tools/install/packages.list")
  [[ -z ${packages_list:-} ]] || lists=("$root/tools/install/$packages_list")
  while read -r alternatives command _; do
    if [[ -n $alternatives && $alternatives != \#* ]]; then
      printf '%s %s\n' "$alternatives" "$command"
    fi
  done < <(cat "${lists[@]}")
}

# Prints the missing packages with their alternatives. Without dpkg, a package is missing if its command is missing.
list_missing() {
  local alternatives command name
  while read -r alternatives command; do
    if ! command -v dpkg-query >/dev/null; then
      [[ $command == - ]] || command -v "$command" >/dev/null || printf '%s\n' "$alternatives"
      continue
    fi
    for name in ${alternatives//,/ }; do
      if [[ $(dpkg-query -W -f='${db:Status-Status}' "$name" 2>/dev/null) == installed ]]; then
        continue 2
      fi
    done
    printf '%s\n' "$alternatives"
  done < <(list_packages)
}

# Prints the first alternative of each entry, on one line.
first_names() {
  local entry names=()
  for entry in "$@"; do
    names+=("${entry%%,*}")
  done
  printf '%s' "${names[*]}"
}

# Installs missing packages. Exit code: 0 if all packages are installed, 1 if the installation failed, or NOT_PERMITTED.
install_distribution_packages() {
  local missing as_root=()
  mapfile -t missing < <(list_missing)
  if ((${#missing[@]} == 0)); then
    return 0
  fi
  if ! command -v apt-get >/dev/null; then
    print_error "Packages are missing, and this distribution has no apt-get. Install the equivalents of: $(first_names "${missing[@]}")"
    return $NOT_PERMITTED
  fi
  if (($(id -u) != 0)); then
    if ! sudo -n true 2>/dev/null; then
      print_error "Packages are missing, and their installation needs root. Run: sudo $root/tools/install/apt-as-root ${missing[*]}"
      return $NOT_PERMITTED
    fi
    as_root=(sudo -n)
  fi
  if ! "${as_root[@]}" "$root/tools/install/apt-as-root" "${missing[@]}"; then
    return 1
  fi
}

# Prints why the lab cannot run on this machine. Prints nothing if it can.
lab_obstacle() {
  local command absent=()
  if (($(id -u) != 0)); then
    printf 'it needs root: run sudo %s' "$root/test lab"
    return
  fi
  while read -r _ command; do
    [[ $command == - ]] || command -v "$command" >/dev/null || absent+=("$command")
  done < <(list_packages)
  if ((${#absent[@]} > 0)); then
    printf 'these commands are missing: %s' "${absent[*]}"
  fi
}
